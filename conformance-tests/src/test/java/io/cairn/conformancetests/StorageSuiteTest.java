// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

final class StorageSuiteTest {
  @TempDir Path directory;

  @Test
  void fileSystemWithoutLinksSkipsTheirTest() throws IOException {
    try (FileSystem archive =
        FileSystems.newFileSystem(directory.resolve("a.zip"), Map.of("create", "true"))) {
      assertThatThrownBy(() -> StorageSuite.makeLink(archive.getPath("link"), archive.getPath("/")))
          .isInstanceOf(TestAbortedException.class);
    }
  }

  @Test
  void linkThatCannotBeMadeForAnotherReasonIsAFailure() {
    assertThatThrownBy(() -> StorageSuite.makeLink(directory.resolve("missing/link"), directory))
        .isInstanceOf(NoSuchFileException.class);
  }
}
