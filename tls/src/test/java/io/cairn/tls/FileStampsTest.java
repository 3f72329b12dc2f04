// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileStampsTest {
  @TempDir Path directory;
  private final FileStamps stamps = new FileStamps();
  private Path file;
  private Path link;

  @BeforeEach
  void settle() throws IOException {
    file = Files.writeString(directory.resolve("first"), "one");
    link = Files.createSymbolicLink(directory.resolve("link"), file);
    for (int i = 0; i < FileStamps.CHECKS_AFTER_CHANGE; i++) {
      assertThat(check()).isTrue();
    }
    assertThat(check()).isFalse();
  }

  @Test
  void unchangedFileIsSeldomRead() {
    assertThat(IntStream.range(0, 3 * FileStamps.CHECKS_PER_COMPARISON).filter(_ -> check()))
        .hasSize(3);
  }

  @Test
  void rewriteThatKeepsSizeAndModificationTimeIsNoticed() throws IOException {
    FileTime modified = Files.getLastModifiedTime(file);
    Object changed = Files.getAttribute(file, "unix:ctime");

    do { // The system's clock for files advances in steps.
      Files.setLastModifiedTime(Files.writeString(file, "two"), modified);
    } while (changed.equals(Files.getAttribute(file, "unix:ctime")));

    assertThat(check()).isTrue();
  }

  @Test
  void linkToAnotherFileIsNoticed() throws IOException {
    Files.delete(link);
    Files.createSymbolicLink(link, Files.writeString(directory.resolve("second"), "two"));

    assertThat(check()).isTrue();
  }

  @Test
  void missingFileIsNoticed() throws IOException {
    Files.delete(file);

    assertThat(check()).isTrue();
  }

  private boolean check() {
    return stamps.mayHaveChanged(Set.of(link));
  }
}
