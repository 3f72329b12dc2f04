// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(OS.LINUX)
final class SlowDiskTest {
  @TempDir Path directory;

  @BeforeAll
  static void requireLinux519() {
    String[] version = System.getProperty("os.version").split("\\D", -1);
    assumeThat(1000 * Integer.parseInt(version[0]) + Integer.parseInt(version[1]))
        .isGreaterThanOrEqualTo(5019);
  }

  @ParameterizedTest
  @ValueSource(strings = {"conv=fsync", "conv=fdatasync"})
  void aSyncSucceedsAfterTheDelay(String sync) throws Exception {
    Duration delay = Duration.ofMillis(300);
    long begun = System.nanoTime();

    assertThat(new SlowDisk(delay).start(write(sync)).waitFor()).isZero();

    assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThan(delay);
  }

  @Test
  void otherSystemCallsAndOtherProcessesAreNotDelayed() throws Exception {
    assertThat(new SlowDisk(Duration.ofDays(1)).start(write("conv=notrunc")).waitFor()).isZero();
    assertThat(write("conv=fsync").start().waitFor()).isZero();
  }

  private ProcessBuilder write(String conversion) {
    return new ProcessBuilder(
        "dd", "if=/dev/zero", "of=" + directory.resolve("file"), "count=1", conversion);
  }
}
