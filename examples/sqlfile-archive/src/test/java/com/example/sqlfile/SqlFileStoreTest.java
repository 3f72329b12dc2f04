// SPDX-License-Identifier: Apache-2.0
package com.example.sqlfile;

import io.cairn.conformancetests.archive.ArchiveConformance;
import io.cairn.conformancetests.archive.ArchiveFixture;
import io.cairn.spi.archive.ObjectStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;

final class SqlFileStoreTest extends ArchiveConformance {
  @TempDir Path directory;

  @Override
  protected ArchiveFixture fixture() {
    return new ArchiveFixture() {
      @Override
      public ObjectStore open(String location) throws IOException {
        return new SqlFileStore(
            Files.createDirectories(directory.resolve(location)).resolve("archive.db"));
      }

      // With this, the kit also tries power cuts, disk faults and a missing volume.
      @Override
      public Optional<Path> findDirectory(String location) {
        return Optional.of(directory.resolve(location));
      }
    };
  }
}
