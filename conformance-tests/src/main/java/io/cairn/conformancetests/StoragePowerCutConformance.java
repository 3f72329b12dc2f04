// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import io.cairn.conformancetests.disk.Fault;
import io.cairn.conformancetests.disk.Trace;
import io.cairn.conformancetests.disk.UntraceableException;
import io.cairn.conformancetests.explore.Explorer;
import io.cairn.conformancetests.report.Level;
import io.cairn.conformancetests.report.Remark;
import io.cairn.conformancetests.report.TestsRule;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.opentest4j.TestAbortedException;

/**
 * The part of {@link StorageConformance} that simulates power cuts and disk faults. Extend this
 * class only to run that part alone.
 *
 * <p>The tests need Linux and {@code strace}; without them they are skipped. See {@link
 * io.cairn.conformancetests.disk} for the model of the disk.
 */
@Isolated
@Timeout(value = 1, unit = TimeUnit.DAYS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
public abstract class StoragePowerCutConformance extends StorageSuite {
  static Stream<Long> firstSeed() {
    return Seeds.ofThisRun().limit(1);
  }

  static Stream<Arguments> faults() {
    return firstSeed()
        .flatMap(seed -> Stream.of(Fault.values()).map(fault -> Arguments.of(fault, seed)));
  }

  @TestsRule(StorageRules.S4)
  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("firstSeed")
  final void aPowerCutLeavesAPrefix(long seed, TestReporter reporter) {
    if (!durable(reporter)) {
      return;
    }
    Explorer.Summary tried = traced(() -> explorer().explorePowerCuts(seed, powerCuts()));

    Remark.EXAMINED.publish(
        reporter,
        "%d power cuts in %d histories; %d lost commits in flight"
            .formatted(tried.images(), tried.histories(), tried.lossy()));
    Remark.SAMPLED.publish(reporter, "power cuts");
    if (!tried.refusedZeros().isEmpty()) {
      Remark.CAVEAT.publish(
          reporter,
          "the engine refuses to open if a power cut replaces an unsynced append with zeros");
    }
  }

  @TestsRule(StorageRules.S4)
  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("firstSeed")
  final void aPowerCutLeavesAPrefixInLaterFiles(long seed, TestReporter reporter) {
    if (durable(reporter)) {
      // The trace is kept in memory, so a higher effort does not raise this bound.
      int bound = Level.ofThisRun().pick(80, 160);
      int cuts = Math.min(powerCuts(), bound / 2);
      Remark.EXAMINED.publish(
          reporter,
          traced(() -> explorer().exploreAging(seed, cuts, Math.min(bound, Effort.scale(bound)))));
    }
  }

  @TestsRule(StorageRules.S8)
  @ParameterizedTest(name = "{0} -Dcairn.seed={1}")
  @MethodSource("faults")
  final void aDiskFaultIsReportedOrHarmless(Fault fault, long seed, TestReporter reporter) {
    if (!durable(reporter)) {
      return;
    }
    // Engines sync in more places than they rename or read, and each swallowed error loses data.
    int runs = Effort.scale(Level.ofThisRun().pick(18, 72) * (fault == Fault.FAILED_SYNC ? 2 : 1));
    Explorer.Summary tried = traced(() -> explorer().exploreFault(fault, seed, runs));

    // An engine need not rename a file, and may read through a memory map.
    boolean isAvoidable = fault == Fault.FAILED_RENAME || fault == Fault.FAILED_READ;
    publishRuns(reporter, tried.faults(), fault.name(), isAvoidable);
    Remark.SAMPLED.publish(reporter, "disk faults after the first opens");
  }

  @TestsRule(StorageRules.S8)
  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("firstSeed")
  final void eachFailedCallOfOpenIsReportedOrHarmless(long seed, TestReporter reporter) {
    if (durable(reporter)) {
      int runsMax = Effort.scale(Level.ofThisRun().pick(500, 2000));
      Explorer.Coverage tried = traced(() -> explorer().exploreOpening(seed, runsMax));
      Remark remark = tried.failed() < tried.calls() ? Remark.SAMPLED : Remark.EXAMINED;
      remark.publish(
          reporter, "%d of the %d distinct calls of open".formatted(tried.failed(), tried.calls()));
    }
  }

  @TestsRule(StorageRules.S8)
  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("firstSeed")
  final void anyOtherFailedCallIsReportedOrHarmless(long seed, TestReporter reporter) {
    if (durable(reporter)) {
      int runs = Effort.scale(Level.ofThisRun().pick(40, 400));
      Explorer.Summary tried = traced(() -> explorer().exploreOtherCalls(seed, runs));
      publishRuns(reporter, tried.faults(), "a failure of another call", false);
    }
  }

  private static void publishRuns(
      TestReporter reporter, int runs, String fault, boolean isAvoidable) {
    if (runs > 0) {
      Remark.EXAMINED.publish(reporter, runs + " runs with " + fault);
    } else {
      Remark remark = isAvoidable ? Remark.NO_OCCASION : Remark.NOT_TRIED;
      remark.publish(reporter, fault + " (it has hit no call of the engine)");
    }
  }

  private <T> T traced(Supplier<T> exploration) {
    Optional<String> obstacle = powerCuts() == 0 ? Optional.of("turned off") : Trace.findObstacle();
    if (obstacle.isPresent()) {
      throw notTried(obstacle.get());
    }
    try {
      return exploration.get();
    } catch (UntraceableException e) {
      throw notTried(String.valueOf(e.getMessage()));
    }
  }

  private static TestAbortedException notTried(String reason) {
    return Remark.NOT_TRIED.abort("disk faults and power cuts (" + reason + ")");
  }
}
