// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import io.cairn.conformancetests.powercut.PowerCuts;
import io.cairn.conformancetests.report.Level;
import io.cairn.conformancetests.report.Remark;
import io.cairn.conformancetests.report.TestsRule;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.opentest4j.TestAbortedException;

/**
 * Tests durability (rule S4) under simulated power cuts, which lose unsynced writes and directory
 * entries.
 *
 * <p>The backend must be registered with {@link java.util.ServiceLoader}. The test needs Linux and
 * {@code strace}; without them it is skipped. See {@link io.cairn.conformancetests.powercut} for
 * the model of the disk.
 */
public abstract class StoragePowerCutConformance extends StorageSuite {
  static int defaultImages() {
    return Level.ofThisRun().pick(50, 300);
  }

  /** Recording system calls is expensive, so a run uses only one seed. */
  static Stream<Long> firstSeed() {
    return Seeds.ofThisRun().limit(1);
  }

  /** The number of power cuts to simulate. */
  int images() {
    return defaultImages();
  }

  /** The jars of the backend; empty if the backend is on the class path. */
  List<Path> jars() {
    return List.of();
  }

  @TestsRule(StorageRules.S4)
  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("firstSeed")
  final void aPowerCutLeavesAPrefix(long seed, TestReporter reporter) throws IOException {
    if (!durable(reporter)) {
      return;
    }
    if (images() == 0) {
      throw notTried("turned off");
    }
    if (!PowerCuts.areAvailable()) {
      throw notTried("strace is not installed or lacks permission to trace");
    }
    int commits = Level.ofThisRun().pick(150, 400);
    PowerCuts.Report report;
    try {
      report =
          new PowerCuts(
                  backend(),
                  jars(),
                  NativeLibraries.directory(),
                  subdirectory("cuts"),
                  seed,
                  commits)
              .run(images());
    } catch (PowerCuts.UnsupportedAccess e) {
      throw notTried(e.getMessage() + ", which the recording cannot follow");
    }

    if (report.failures().size() > report.refusedZeros().size()) {
      throw new AssertionError(report.toString());
    }
    Remark.EXAMINED.publish(reporter, report.toString());
    if (!report.refusedZeros().isEmpty()) {
      Remark.CAVEAT.publish(
          reporter,
          "the engine refuses to open if a power cut replaces an unsynced append with zeros");
    }
  }

  private static TestAbortedException notTried(String reason) {
    return Remark.NOT_TRIED.abort("power cuts (" + reason + ")");
  }
}
