// SPDX-License-Identifier: Apache-2.0
package com.example.sqlfile;

import io.cairn.conformancetests.archive.ArchiveConformance;
import io.cairn.conformancetests.archive.ArchiveFixture;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

final class SqlFileStoreTest extends ArchiveConformance {
  @TempDir Path directory;

  @Override
  protected ArchiveFixture fixture() {
    return location -> new SqlFileStore(directory.resolve(location));
  }
}
