// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.run;

import io.cairn.simulator.cluster.LeadershipRule;
import io.cairn.spi.environment.OnLane;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The aggregated outcomes of many simulation runs. */
@OnLane("owner")
public final class Batch {
  /**
   * The situations that must occur in every batch of 750 seeds. This list ensures that each fault
   * and code path is actually exercised.
   */
  public static final List<String> MUST_REACH =
      List.of(
          "advice: --accept-data-loss",
          "advice: Restart the member with the key",
          "alarms cleared",
          "alarms raised",
          "archived revisions restored",
          "bits flipped",
          "call Compact ok",
          "call Delete ok",
          "call Grant ok",
          "call KeepAlive ok",
          "call Put ok",
          "call Put unknown",
          "call Range ok",
          "call Revoke ok",
          "call Txn ok",
          "calls without permission",
          "changes applied",
          "changes of users and roles",
          "clients that stopped reading",
          "compactions during an install",
          "connections broken",
          "cores: acknowledgement of an earlier term of the same leader",
          "defragmentations",
          "directories rolled back",
          "directories wiped",
          "engines that lost commits",
          "entries applied before they are logged",
          "entries of an older term applied",
          "events of watches checked",
          "fault bad-disk",
          "fault alarm",
          "fault break",
          "fault change",
          "fault clock",
          "fault full-disk",
          "fault kill",
          "fault partition",
          "fault pause",
          "fault power",
          "fault slow-disk",
          "fault transfer",
          "fault wires",
          "fragments",
          "kills",
          "leaders elected",
          "logins",
          "log: loading a snapshot from the database",
          "log: loaded the image of the key index",
          "log: removed the torn end of the log",
          "log: compacted the log",
          "leases checkpointed",
          "leases expired",
          "leases expired under a later leader",
          "leases promised",
          "members added",
          "members that rejoined",
          "members that stopped because of their disk",
          "messages late from a broken connection",
          "messages lost",
          "messages overtaken",
          "messages repeated",
          "progress notifications to a stream",
          "progress notifications to a watcher",
          "older copies that were refused",
          "parts retransmitted",
          "power cuts",
          "power cuts during a sync",
          "power cuts within a write or sync",
          "probe apply.decode-again",
          "probe lease.revoke-late",
          "promotions",
          "range streams continued",
          "ranges read twice",
          "removals",
          "removed members that stopped",
          "restores by revision",
          "restores by time",
          "runs with healthy members",
          "search ok",
          "second restores",
          "borrowed cache in use",
          "slow links",
          "small tables compared",
          "states installed",
          "snapshots interrupted",
          "keys of leases checked",
          "snapshots installed with a checkpointed lease",
          "times refused",
          "times selected",
          "wiped members that were refused",
          "watchers cancelled by clients",
          "watchers that lost their permission",
          "watches cancelled by compaction",
          "watches from the oldest revision",
          "watches resumed",
          "writes torn");

  /**
   * The linearizability search checks keys in groups. It may give up on at most one group in 50
   * (rounded up).
   */
  private static final long UNDECIDED_ONE_IN = 50;

  /** After this many runs, the JIT has compiled most of the hot code. */
  private static final int WARM_UP_RUNS = 60;

  private final Map<String, Long> reached = new TreeMap<>();
  private final List<Outcome> failures = new ArrayList<>();
  private final Speed all = new Speed();
  private final Speed warm = new Speed();
  private final Speed warmOfThree = new Speed();

  /** Measures simulation speed by comparing CPU time with virtual time. */
  private static final class Speed {
    private long runs;
    private long events;
    private long virtualNanos;
    private long cpuNanos;

    void add(Outcome outcome, long cost) {
      runs++;
      events += outcome.events();
      virtualNanos += outcome.virtualNanos();
      cpuNanos += cost;
    }

    double virtualPer(long cost) {
      return (double) virtualNanos / Math.max(1, cost);
    }

    double events() {
      return events * 1e9 / Math.max(1, cpuNanos);
    }
  }

  /**
   * Adds the outcome of a run to the batch.
   *
   * @param cpuNanos the CPU time of the thread that executed the run
   */
  public void add(Outcome outcome, long cpuNanos) {
    all.add(outcome, cpuNanos);
    if (all.runs > WARM_UP_RUNS) {
      warm.add(outcome, cpuNanos);
      if (outcome.plan().members() == 3) {
        warmOfThree.add(outcome, cpuNanos);
      }
    }
    outcome.reached().forEach((situation, times) -> reached.merge(situation, times, Long::sum));
    if (!outcome.isGood()) {
      failures.add(outcome);
    }
  }

  /** The runs that violated an invariant. */
  public List<Outcome> failures() {
    return failures;
  }

  /** The number of runs. */
  public long runs() {
    return all.runs;
  }

  /** The required situations that did not occur. */
  public List<String> unreached() {
    return Stream.concat(
            MUST_REACH.stream(), Stream.of(LeadershipRule.values()).map(LeadershipRule::text))
        .filter(situation -> !reached.containsKey(situation))
        .toList();
  }

  /**
   * Whether the linearizability search gave up on more than 2% of the key groups. If so, the
   * results of the search are unreliable.
   */
  public boolean leavesTooMuchUndecided() {
    long undecided = reached.getOrDefault("search undecided", 0L);
    long asked = undecided + reached.getOrDefault("search ok", 0L);
    return undecided > Math.ceilDiv(asked, UNDECIDED_ONE_IN);
  }

  /** A one-line summary of the batch. */
  public String summary() {
    return "%d seeds, %.2f simulated hours, %d events, %d failures"
        .formatted(all.runs, all.virtualNanos / 3.6e12, all.events, failures.size());
  }

  /**
   * Formats the batch's statistics as lines of text.
   *
   * @param processNanos the CPU time of the process, including JIT compilation and garbage
   *     collection
   */
  public List<String> report(long processNanos) {
    List<String> lines = new ArrayList<>();
    lines.add(summary());
    lines.add(
        "virtual seconds per core-second: %.0f of the process, %.0f of the thread"
            .formatted(all.virtualPer(processNanos), all.virtualPer(all.cpuNanos)));
    if (warm.runs > 0) {
      lines.add(
          "after %d seeds: %.0f virtual seconds and %.0f events per core-second, %.0f and %.0f for three members"
              .formatted(
                  WARM_UP_RUNS,
                  warm.virtualPer(warm.cpuNanos),
                  warm.events(),
                  warmOfThree.virtualPer(warmOfThree.cpuNanos),
                  warmOfThree.events()));
    }
    if (leavesTooMuchUndecided()) {
      lines.add("too many searches were undecided");
    }
    reached.forEach((situation, times) -> lines.add("  %-45s %d".formatted(situation, times)));
    unreached().forEach(situation -> lines.add("  %-45s never".formatted(situation)));
    return lines;
  }
}
