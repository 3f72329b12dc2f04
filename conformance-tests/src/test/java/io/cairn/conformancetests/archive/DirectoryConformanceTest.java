// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.archive;

import io.cairn.environment.DirectoryStore;
import io.cairn.spi.archive.ObjectStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Runs the kit alone, on the bare store and with its files, as {@code ./build mutate} needs it. */
@Tag("slow")
final class DirectoryConformanceTest extends ArchiveConformance {
  @TempDir Path directory;

  @Override
  protected ArchiveFixture fixture() {
    return new ArchiveFixture() {
      @Override
      public ObjectStore open(String location) throws IOException {
        return new DirectoryStore(Files.createDirectories(directory.resolve(location)));
      }

      @Override
      public Optional<Path> findDirectory(String location) {
        return Optional.of(directory.resolve(location));
      }
    };
  }
}
