// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.environment.DirectoryStore;
import io.cairn.environment.TimedStore;
import io.cairn.internal.Scale;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The directory store meets the contract when wrapped in the timeout that a member applies. */
final class DirectoryStoreTest extends ArchiveConformance {
  @TempDir Path directory;

  @Override
  protected ArchiveFixture fixture() {
    return location ->
        new TimedStore(
            new DirectoryStore(Files.createDirectories(directory.resolve(location))),
            Duration.ofMinutes(5));
  }

  @Test
  void missingDirectoryIsReportedAndNotCreated() {
    Path missing = directory.resolve("unmounted");
    DirectoryStore store = new DirectoryStore(missing);

    assertThatThrownBy(() -> store.put("a/1", Bytes.utf8("x")))
        .hasMessageContaining("mount its volume");
    assertThatThrownBy(() -> store.get("a/1")).hasMessageContaining(missing + "' does not exist");
    assertThatThrownBy(() -> store.list("", "", _ -> true)).isInstanceOf(IOException.class);
    assertThat(missing).doesNotExist();
  }

  @Test
  void failedDeletionNamesTheFile() throws IOException {
    DirectoryStore store = new DirectoryStore(directory);
    store.put("a/1", Bytes.utf8("x"));

    assertThatThrownBy(() -> store.delete("a"))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(directory.resolve("a").toString());
    assertThat(store.get("a/1")).contains(Bytes.utf8("x"));
  }

  @Test
  void replacedDirectoryFailsOneCall() throws IOException {
    Path mount = Files.createDirectory(directory.resolve("mount"));
    DirectoryStore store = new DirectoryStore(mount);
    store.put("a/1", Bytes.utf8("x"));

    Files.move(mount, directory.resolve("volume"));
    Files.createDirectory(mount);

    assertThatThrownBy(() -> store.put("a/2", Bytes.utf8("x"))).hasMessageContaining("unmounted");
    assertThat(list(store, "")).isEmpty();
  }

  @Test
  void longListingReadsTheDirectoryOnlyTwice() throws IOException {
    for (char name = 'a'; name <= 'z'; name++) {
      Files.createFile(directory.resolve(String.valueOf(name)));
    }
    List<String> listed = new ArrayList<>();

    // A third pass would miss the deleted file.
    new Scale(2, 1, 1)
        .call(() -> {
          try {
            new DirectoryStore(directory)
                .list(
                    "",
                    "",
                    name ->
                        listed.add(name)
                            && (!name.equals("c") || directory.resolve("z").toFile().delete()));
            return listed;
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });

    assertThat(listed).hasSize(26).isSorted();
  }

  private static List<String> list(DirectoryStore store, String after) {
    List<String> listed = new ArrayList<>();
    try {
      store.list("", after, listed::add);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return listed;
  }
}
