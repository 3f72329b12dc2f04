// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.explore;

import io.cairn.conformancetests.disk.Fault;
import io.cairn.conformancetests.report.BrokenRule;
import io.cairn.spi.storage.StorageBackend;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs random or given histories on a backend. Every history begins in an empty directory. It ends
 * by reading everything and reopening the engine.
 *
 * <p>A failure is a {@link BrokenRule}. After a random history, its message ends with a shrunk
 * history in the form of a test. {@code -Dcairn.shrink.seconds} limits the time for shrinking. The
 * methods for power cuts and faults need a durable backend and a {@code Trace}.
 */
public final class Explorer {
  static final int CUTS_PER_HISTORY = 25;
  private static final int FAULTS_PER_HISTORY = 6;
  private static final int SHRINK_SECONDS = 15;
  private static final int REPLAYED_RACES = 30;
  private static final int REPLAYED_CUTS = 500;
  private static final int REPLAYED_FAULTS = 60;
  private static final int OTHER_CALLS_PER_HISTORY = 20;

  /**
   * What an exploration under a trace has tried.
   *
   * @param histories the number of histories
   * @param faults the number of runs in which a fault was injected
   * @param images the number of power cuts, without those during a recovery or after a fault
   * @param moments the number of distinct moments of these cuts
   * @param contents the number of distinct states that were recovered
   * @param lossy the number of cuts that lost commits, which is allowed
   * @param mappedFiles the files that were mapped for writing
   * @param refusedZeros the cuts after which the engine reported damage only because an unsynced
   *     append read as zeros
   */
  public record Summary(
      int histories,
      int faults,
      int images,
      int moments,
      int contents,
      int lossy,
      List<String> mappedFiles,
      List<String> refusedZeros) {}

  /**
   * How thoroughly opening was tried.
   *
   * @param failed the number of runs in which a call failed
   * @param calls the number of distinct calls
   */
  public record Coverage(int failed, int calls) {}

  private final Subject subject;

  /** Creates an explorer whose engines live below {@code scratch}. Both directories must exist. */
  public Explorer(StorageBackend backend, Path scratch, Path nativeDirectory) {
    subject = new Subject(backend, scratch, nativeDirectory, false);
  }

  /**
   * Compares the engine with the model in this many histories. The first 80 cover all magnitudes.
   */
  public void explore(long seed, int histories) {
    for (int number = 0; number < histories; number++) {
      check(new Swarm(seed, number, Swarm.Purpose.MODEL).history(), "replay(", this::run);
    }
  }

  /** Recovers from this many power cuts. The first 1,000 cover all magnitudes. */
  public Summary explorePowerCuts(long seed, int cuts) {
    DiskTrials trials = new DiskTrials(subject, seed);
    for (int number = 0; trials.summary().images() < cuts; number++) {
      int count = Math.min(CUTS_PER_HISTORY, cuts - trials.summary().images());
      check(
          new Swarm(seed, number, Swarm.Purpose.POWER_CUTS).history(),
          "replayWithPowerCuts(",
          steps -> trials.cutPower(steps, count));
    }
    return trials.summary();
  }

  /**
   * Recovers from power cuts in one long history. It writes until the engine reuses space, but at
   * least a quarter of {@code mebibytesMax}.
   *
   * @return a description of what was tried
   */
  public String exploreAging(long seed, int cuts, int mebibytesMax) {
    Aging aging = Aging.draw(subject, seed, Math.ceilDiv(mebibytesMax, 4), mebibytesMax);
    DiskTrials trials = new DiskTrials(subject, seed);
    check(aging.steps(), "replayWithPowerCuts(", steps -> trials.cutPower(steps, cuts));
    return trials.summary().images() + " power cuts in " + aging.description();
  }

  /**
   * Runs up to this many histories in which a system call has the fault. If it hits no call, a few
   * more runs follow.
   */
  public Summary exploreFault(Fault fault, long seed, int runs) {
    DiskTrials trials = new DiskTrials(subject, seed);
    String call = "replayWithFault(" + Fault.class.getName() + "." + fault + ",";
    for (int number = 0; number * FAULTS_PER_HISTORY < runs; number++) {
      int count = Math.min(FAULTS_PER_HISTORY, runs - number * FAULTS_PER_HISTORY);
      check(
          new Swarm(seed + fault.name().hashCode(), number, Swarm.Purpose.FAULTS).history(),
          call,
          steps -> trials.inject(fault, steps, count));
    }
    if (trials.summary().faults() == 0) {
      // A few random histories may all lack the call.
      check(
          List.of(
              Steps.commit(Steps.put(Steps.A, "6b", Steps.noise(3, 0))),
              Steps.barrier(),
              Steps.reopen(Subject.MEBIBYTES),
              Steps.commit(Steps.put(Steps.A, "6b", Steps.noise(3, 1))),
              Steps.reclaim(),
              Steps.barrier()),
          call,
          steps -> trials.inject(fault, steps, FAULTS_PER_HISTORY));
    }
    return trials.summary();
  }

  /** Runs up to this many histories in which a call fails that no {@link Fault} covers. */
  public Summary exploreOtherCalls(long seed, int runs) {
    DiskTrials trials = new DiskTrials(subject, seed);
    for (int done = 0; done < runs; done += OTHER_CALLS_PER_HISTORY) {
      int count = Math.min(OTHER_CALLS_PER_HISTORY, runs - done);
      // The first steps give every later open something to lose.
      List<Step> history =
          new ArrayList<>(
              List.of(
                  Steps.commit(Steps.put(Steps.AB, "6b", Steps.noise(3, 0))),
                  Steps.barrier(),
                  Steps.reopen(Subject.MEBIBYTES)));
      history.addAll(
          new Swarm(seed, done / OTHER_CALLS_PER_HISTORY, Swarm.Purpose.FAULTS).history());
      check(history, "replayWithOtherCalls(", steps -> trials.failOtherCalls(steps, count));
    }
    return trials.summary();
  }

  /**
   * Fails each distinct system call that creates a store or opens it again, one in each run. If
   * there are more calls than {@code runsMax}, it draws among them.
   */
  public Coverage exploreOpening(long seed, int runsMax) {
    DiskTrials trials = new DiskTrials(subject, seed);
    List<Coverage> tried = new ArrayList<>();
    // The open at the end of the history has a synced commit to lose, and a later one to recover.
    check(
        List.of(
            Steps.commit(Steps.put(Steps.AB, "6b", Steps.noise(3, 0))),
            Steps.barrier(),
            Steps.commit(Steps.put(Steps.A, "6c", Steps.noise(3, 1)))),
        "replayWithFailedOpens(",
        steps -> tried.add(trials.failOpens(steps, runsMax)));
    return tried.getFirst();
  }

  /** Compares the engine with the model in one history. A history with a race runs many times. */
  public void replay(Step... steps) {
    for (int i = hasRace(List.of(steps)) ? REPLAYED_RACES : 1; i > 0; i--) {
      run(List.of(steps));
    }
  }

  /** Recovers from power cuts throughout one history. */
  public void replayWithPowerCuts(Step... steps) {
    int runs = hasRace(List.of(steps)) ? REPLAYED_CUTS / CUTS_PER_HISTORY : 1;
    DiskTrials trials = new DiskTrials(subject, 0);
    for (int i = 0; i < runs; i++) {
      trials.cutPower(List.of(steps), REPLAYED_CUTS / runs);
    }
  }

  /** Runs one history many times, with the fault at a different system call each time. */
  public void replayWithFault(Fault fault, Step... steps) {
    new DiskTrials(subject, 0).inject(fault, List.of(steps), REPLAYED_FAULTS);
  }

  /**
   * Runs one history many times, and fails another call of {@link #exploreOtherCalls} each time.
   */
  public void replayWithOtherCalls(Step... steps) {
    new DiskTrials(subject, 0).failOtherCalls(List.of(steps), 10 * OTHER_CALLS_PER_HISTORY);
  }

  /** Runs one history once for each distinct system call of its opens, and fails that call. */
  public void replayWithFailedOpens(Step... steps) {
    var _ = new DiskTrials(subject, 0).failOpens(List.of(steps), Integer.MAX_VALUE);
  }

  private void run(List<Step> steps) {
    subject.inNewDirectory(directory ->
        new Execution(subject, directory, List.of(Contents.EMPTY), null, null).run(steps));
  }

  private static void check(List<Step> history, String call, Consumer<List<Step>> trial) {
    // The first run counts towards the limit, so that a history that hangs is not run again.
    long deadline =
        System.nanoTime()
            + TimeUnit.SECONDS.toNanos(Long.getLong("cairn.shrink.seconds", SHRINK_SECONDS));
    BrokenRule first = failureOf(history, trial);
    if (first == null) {
      return;
    }
    List<BrokenRule> failures = new ArrayList<>(List.of(first));
    List<Step> shrunk =
        new Shrinker(deadline)
            .shrink(
                history,
                steps -> {
                  BrokenRule failure = failureOf(steps, trial);
                  // A race must fail twice. Otherwise it would shrink until it hardly ever fails.
                  if (failure == null || (hasRace(steps) && failureOf(steps, trial) == null)) {
                    return false;
                  }
                  return failures.add(failure);
                });
    BrokenRule last = failures.getLast();
    throw new BrokenRule(
        last.rule(),
        last.getMessage()
            + "\nto repeat this, paste into your subclass of StorageConformance:\n"
            + JavaSource.test(call, shrunk),
        last.getCause());
  }

  private static @Nullable BrokenRule failureOf(List<Step> steps, Consumer<List<Step>> trial) {
    try {
      trial.accept(steps);
      return null;
    } catch (BrokenRule e) {
      return e;
    }
  }

  private static boolean hasRace(List<Step> steps) {
    return steps.stream()
        .anyMatch(
            step -> step instanceof Step.Race || step instanceof Step.OnOtherThread(Step.Race _));
  }
}
