// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cairn.conformancetests.powercut.PowerCuts;
import io.cairn.spi.storage.files.DirectoryLock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backend may discard a directory without the mark, so the kit's faults must not lose it. */
final class CreationMarkTest {
  @Test
  void shortWriteIsRepeated(@TempDir Path directory) throws Exception {
    assumeTrue(PowerCuts.areAvailable(), "needs Linux and strace");
    Path lock = Files.createFile(directory.resolve("LOCK")).toRealPath();

    Process marker =
        new ProcessBuilder(
                "strace",
                "-f",
                "--trace-path=" + lock,
                "--trace=pwrite64",
                "--inject=pwrite64:retval=0:when=1",
                System.getProperty("java.home") + "/bin/java",
                "-cp",
                System.getProperty("java.class.path"),
                Marker.class.getName(),
                directory.toString())
            .redirectErrorStream(true)
            .start();

    assertThat(marker.getInputStream()).asString(StandardCharsets.UTF_8).contains("INJECTED");
    assertThat(marker.waitFor()).isZero();
    assertThat(lock).content().endsWith("paper\n");
  }

  static final class Marker {
    private Marker() {}

    public static void main(String[] arguments) throws IOException {
      try (DirectoryLock lock = DirectoryLock.acquire(Path.of(arguments[0]))) {
        lock.markCreated("paper");
      }
    }
  }
}
