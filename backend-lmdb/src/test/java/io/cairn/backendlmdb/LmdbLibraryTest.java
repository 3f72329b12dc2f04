// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendlmdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.Table;
import io.cairn.spi.storage.Table.KeyOrder;
import io.cairn.spi.store.Bytes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A JVM loads the libraries only once, so the test starts a new JVM with the flags of an embedding
 * application.
 */
final class LmdbLibraryTest {
  @TempDir Path temporary;

  @Test
  void opensUnderAnyUnicodePathWithoutOpenedPackagesOrExtractedFiles() throws Exception {
    assumeThat(System.getProperty("sun.jnu.encoding")).isEqualTo("UTF-8");
    Path home = Files.createDirectory(temporary.resolve("d\u00e4ta \u6570\u636e \uD83E\uDEA8"));
    Path scratch = Files.createDirectory(temporary.resolve("tmp"));
    Path output = temporary.resolve("output");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + scratch,
                "-cp",
                System.getProperty("java.class.path"),
                Embedder.class.getName(),
                home.toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
      assertThat(process.exitValue()).as(Files.readString(output)).isZero();
    } finally {
      var _ = process.destroyForcibly();
    }

    assertThat(home.resolve("data.mdb")).isNotEmptyFile();
    assertThat(home.resolve("native")).isDirectoryRecursivelyContaining("glob:**/libjffi*");
    assertThat(scratch).isEmptyDirectory();
  }

  static final class Embedder {
    private Embedder() {}

    public static void main(String[] arguments) {
      Path home = Path.of(arguments[0]);
      Table table = new Table("table", KeyOrder.ANY);
      StorageEngine engine =
          new LmdbBackend()
              .open(new StorageOptions(home, List.of(table), 4 << 20, home.resolve("native")));
      engine.commit(List.of(new Mutation.Put(table, Bytes.utf8("k"), Bytes.utf8("v"))));
      // Skip the shutdown hooks, so that any extracted files remain.
      Runtime.getRuntime().halt(0);
    }
  }
}
