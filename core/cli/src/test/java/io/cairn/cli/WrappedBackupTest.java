// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each command that reads a backup names the format of a file that is something else. */
final class WrappedBackupTest {
  @TempDir Path scratch;

  @Test
  void packedBackupIsNotCalledDamaged() throws IOException {
    byte[] backup = Files.readAllBytes(new TestBackup().keys(3).write(scratch.resolve("b.db")));
    try (var zip = new ZipOutputStream(Files.newOutputStream(scratch.resolve("one")));
        var gzip = new GZIPOutputStream(Files.newOutputStream(scratch.resolve("two")))) {
      zip.putNextEntry(new ZipEntry("b.db"));
      zip.write(backup);
      gzip.write(backup);
    }
    Files.write(scratch.resolve("three"), Base64.getMimeEncoder().encode(backup));

    assertRefused(scratch.resolve("one"), "'unzip'");
    assertRefused(scratch.resolve("two"), "'gunzip'");
    assertRefused(scratch.resolve("three"), "'base64 -d'");
  }

  @ParameterizedTest
  @CsvSource({
    "28b52ffd6420, unzstd",
    "fd377a585a00, unxz",
    "425a68393141, bunzip2",
    "8c0d04090302, decrypt",
    "5047444d5001, PostgreSQL",
    "3c3f786d6c20, XML",
    "'', empty"
  })
  void formatIsKnownByItsFirstBytes(String head, String cause) throws IOException {
    assertRefused(Files.write(scratch.resolve("b.db"), HexFormat.of().parseHex(head)), cause);
  }

  @Test
  void fileWithoutRandomAccessIsRefused() {
    assertRefused(Path.of("/dev/null"), "pipe");
  }

  private void assertRefused(Path file, String cause) {
    Path data = scratch.resolve("data");
    for (ToolRun run :
        List.of(
            ToolRun.of("snapshot", "restore", file.toString(), "--data-dir=" + data),
            ToolRun.of("snapshot", "status", file.toString()),
            ToolRun.of("hashkv", file.toString()))) {
      assertThat(run.exitCode()).isOne();
      assertThat(run.err()).contains(cause).doesNotContain("damaged", "integrity");
    }
    assertThat(data).doesNotExist();
  }
}
