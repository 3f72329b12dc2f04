// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileDiskTest {
  @TempDir Path root;

  @Test
  void failedLookupIsNotAbsence() throws IOException {
    Files.createSymbolicLink(root.resolve("loop"), Path.of("loop"));
    FileDisk disk = new FileDisk(root);

    assertThatThrownBy(() -> disk.exists("loop/FORMAT")).isInstanceOf(IOException.class);
    assertThatThrownBy(() -> disk.list("loop")).isInstanceOf(IOException.class);
  }

  @Test
  void missingDirectoryIsNotAFullDisk() throws IOException {
    assertThat(new FileDisk(root).freeBytes()).isPositive();
    assertThatThrownBy(new FileDisk(root.resolve("none"))::freeBytes)
        .isInstanceOf(IOException.class);
  }

  @Test
  void nothingExistsBelowAFileOrAMissingDirectory() throws IOException {
    Files.createFile(root.resolve("file"));
    FileDisk disk = new FileDisk(root);

    assertThat(disk.exists("file/a/b")).isFalse();
    assertThat(disk.exists("none/a")).isFalse();
    assertThat(disk.list("file")).isEmpty();
  }
}
