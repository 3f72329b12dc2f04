// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Stores are quick to start and small, so that each test can have one. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux's /proc")
@Tag("soak")
final class FootprintTest {
  private static final Pattern REPORT =
      Pattern.compile("start (?<start>\\d+)\\s+memory (?<memory>\\d+)\\s*");
  private static final long START_BYTES_MAX = 2 << 20;
  private static final long MEMORY_KILOBYTES_MAX = 512 << 10;

  @Test
  void hundredStoresFitIntoASmallProcess() throws Exception {
    Process program =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-cp",
                System.getProperty("java.class.path"),
                HundredStores.class.getName())
            .redirectErrorStream(true)
            .start();
    String said = new String(program.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(program.waitFor()).as(said).isZero();
    Matcher report = REPORT.matcher(said);
    assertThat(report.matches()).as(said).isTrue();
    // Allocation stands for the work of a start, because it is the same on every machine.
    assertThat(Long.parseLong(report.group("start"))).as(said).isLessThan(START_BYTES_MAX);
    assertThat(Long.parseLong(report.group("memory"))).as(said).isLessThan(MEMORY_KILOBYTES_MAX);
  }
}
