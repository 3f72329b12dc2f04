// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.conformancetests.explore.Contents;
import io.cairn.conformancetests.internal.Timeouts;
import io.cairn.conformancetests.internal.UsedOptions;
import io.cairn.conformancetests.report.ChildJvm;
import io.cairn.conformancetests.report.Remark;
import io.cairn.conformancetests.report.TestsRule;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The part of {@link StorageConformance} that needs child processes. Extend this class only to run
 * that part alone. The tests kill most of these processes. The rules apply to backends with the
 * capability {@code durable}.
 *
 * <p>The child finds the backend by name through {@link java.util.ServiceLoader}, so the backend
 * must be registered as a service provider.
 */
public abstract class StorageCrashConformance extends StorageSuite {
  private static final int KILLS = 3;

  @Nested
  @TestsRule(StorageRules.S4)
  @DisplayName(
      "S4 after a crash, the engine recovers a prefix of the commits that includes the last"
          + " barrier")
  class Kills {
    @ParameterizedTest(name = "-Dcairn.seed={0}")
    @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
    void aKilledProcessLeavesAPrefix(long seed, TestReporter reporter) throws Exception {
      if (!canStartChild(reporter)) {
        return;
      }
      SplittableRandom random = new SplittableRandom(seed);
      Path report = temporary.resolve("report");
      Files.createFile(report);

      for (int kill = 0; kill < KILLS; kill++) {
        int barriers = 1 + random.nextInt(8);
        if (kill % 2 == 0) {
          endAfter(barriers, report, seed);
        } else {
          killAfter(barriers, report, seed);
        }

        StorageEngine engine = open(directory(), CrashBatches.TABLES);
        long last = CrashBatches.last(engine);
        assertThat(last)
            .as("the last batch that survives a kill, compared with the last one before a barrier")
            .isGreaterThanOrEqualTo(lastReported(report));
        assertThat(
                Contents.of(engine, CrashBatches.TABLES)
                    .findDifference(new CrashBatches(seed).after(last)))
            .isEmpty();
        engine.barrier();
        close(engine);
      }
    }
  }

  @Nested
  @TestsRule(StorageRules.S9)
  @DisplayName("S9 only one engine at a time can open a directory, across processes")
  class Exclusion {
    /**
     * A process loses its POSIX lock on a file when it closes any descriptor of that file. This
     * test checks that a failed second open in the same process does not release the lock.
     */
    @Test
    void anotherProcessIsRefusedAlsoAfterThisOneWas(TestReporter reporter) throws Exception {
      if (!canStartChild(reporter)) {
        return;
      }
      StorageEngine engine = open(directory(), CrashBatches.TABLES);
      engine.commit(new CrashBatches(1).batch(1));
      engine.barrier();
      engine.reclaim();
      var _ = engine.size();
      assertThatThrownBy(() -> open(directory(), CrashBatches.TABLES))
          .isInstanceOf(StorageException.InUse.class);

      assertThat(exitCode(start(temporary.resolve("report"), 1, 1)))
          .as(StorageCrashConformance.this::output)
          .isEqualTo(CommittingProcess.IN_USE);

      engine.commit(new CrashBatches(1).batch(2));
      engine.barrier();
      assertThat(CrashBatches.last(engine)).isEqualTo(2);
    }
  }

  private boolean canStartChild(TestReporter reporter) {
    if (!durable(reporter)) {
      return false;
    }
    boolean listed = isListed();
    if (!listed) {
      Remark.NOT_TRIED.publish(
          reporter, "child processes (the backend is not listed as a service)");
    }
    return listed;
  }

  /** Runs a process that exits right after a barrier. */
  private void endAfter(int barriers, Path report, long seed) throws Exception {
    assertThat(exitCode(start(report, seed, barriers)))
        .as(this::output)
        .isEqualTo(CommittingProcess.HALTED);
  }

  private int exitCode(Process process) throws Exception {
    try {
      assertThat(process.waitFor(Timeouts.STEP)).withFailMessage(this::timeout).isTrue();
      return process.exitValue();
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  /**
   * Starts a child process that keeps committing, and kills the process some time after it has
   * reported the given number of barriers.
   */
  private void killAfter(int barriers, Path report, long seed) throws Exception {
    long reported = Files.size(report) / Long.BYTES;
    Process process = start(report, seed, 0);
    try {
      awaitReports(report, reported + barriers, process);
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  private Process start(Path report, long seed, int barriers) throws IOException {
    List<String> command = ChildJvm.command(CommittingProcess.class);
    command.addAll(
        List.of(
            descriptor().name(),
            directory().toString(),
            NativeLibraries.directory().toString(),
            report.toString(),
            Long.toString(seed),
            Integer.toString(barriers)));
    jars().forEach(jar -> command.add(jar.toString()));
    Process child =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(temporary.resolve("output").toFile())
            .start();
    // Other users could read a secret on the command line.
    Properties options = new Properties();
    configured()
        .given()
        .forEach((name, value) -> options.setProperty(UsedOptions.PROPERTY + name, value));
    try (OutputStream input = child.getOutputStream()) {
      options.store(input, null);
    }
    return child;
  }

  private void awaitReports(Path report, long count, Process process) throws Exception {
    long deadline = System.nanoTime() + Timeouts.STEP.toNanos();
    while (Files.size(report) < count * Long.BYTES) {
      assertThat(System.nanoTime()).withFailMessage(this::timeout).isLessThan(deadline);
      // waitFor returns true early if the process exits by itself.
      assertThat(process.waitFor(5, TimeUnit.MILLISECONDS))
          .as(() -> "the process exited: " + output())
          .isFalse();
    }
  }

  private String timeout() {
    return "a child process has not opened the engine and made a few barriers within %d s. %s. Its output: %s"
        .formatted(Timeouts.STEP.toSeconds(), Timeouts.IF_SLOW, output());
  }

  private String output() {
    try {
      return Files.readString(temporary.resolve("output"));
    } catch (IOException e) {
      return e.toString();
    }
  }

  private static long lastReported(Path report) throws IOException {
    ByteBuffer reports = ByteBuffer.wrap(Files.readAllBytes(report));
    return reports.getLong((reports.limit() / Long.BYTES - 1) * Long.BYTES);
  }
}
