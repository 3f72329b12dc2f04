// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.run;

import io.cairn.kernel.command.Command;
import io.cairn.simulator.check.Checks;
import io.cairn.simulator.check.SearchCheck;
import io.cairn.simulator.check.Violation;
import io.cairn.simulator.cluster.CoverageCounters;
import io.cairn.simulator.cluster.SimulatedCluster;
import io.cairn.simulator.history.History;
import io.cairn.simulator.history.LogEntry;
import io.cairn.simulator.history.Operation;
import io.cairn.simulator.history.Outcome;
import io.cairn.simulator.history.Watching;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/** Checks the history of a finished run, and counts the situations that occurred in the run. */
@OnLane("owner")
final class Review {
  /** The maximum number of steps that the linearizability search may take for one group of keys. */
  private static final long SEARCH_STEPS = 200_000;

  /**
   * The linearizability search is skipped for histories with more operations than this. Each search
   * step examines every call that got no response, so the search time grows faster than linearly.
   */
  private static final int SEARCHED_OPERATIONS_MAX = 20_000;

  private final CoverageCounters reached;

  private Review(CoverageCounters reached) {
    this.reached = reached;
  }

  /**
   * Checks a history and updates the coverage counters.
   *
   * @param mustComplete selects the calls, by number, that must have received a response
   */
  static List<Violation> run(
      History history, LongPredicate mustComplete, CoverageCounters reached) {
    boolean searched = history.operations().size() <= SEARCHED_OPERATIONS_MAX;
    Checks.Found found =
        Checks.run(SimulatedCluster.CLUSTER_ID, history, searched ? SEARCH_STEPS : 0);
    if (!searched) {
      reached.count("histories too long to search");
    }
    List<Violation> violations = new ArrayList<>(found.violations());
    history.operations().stream()
        .filter(operation -> mustComplete.test(operation.number()) && hasNoResponse(operation))
        .map(operation -> new Violation("L7", "no response to " + operation))
        .forEach(violations::add);
    new Review(reached).count(history);
    found.components().forEach(component -> reached.count("search " + nameOf(component.verdict())));
    return violations;
  }

  private static boolean hasNoResponse(Operation operation) {
    return operation.outcome() instanceof Outcome.Unknown
        || operation.outcome() instanceof Outcome.No(Reason.DeadlineExceeded _);
  }

  private static String nameOf(SearchCheck.Verdict verdict) {
    return verdict.name().toLowerCase(Locale.ROOT);
  }

  private void count(History history) {
    reached.add("operations checked", history.operations().size());
    reached.add(
        "calls without permission",
        history.operations().stream()
            .filter(one -> one.outcome() instanceof Outcome.No(Reason.PermissionDenied _))
            .count());
    reached.add("leases promised", history.promises().size());
    countLeases(history.log());
    for (Watching watching : history.watchings()) {
      for (Watching.Received received : watching.messages()) {
        if (received instanceof Watching.Received.Events events) {
          reached.add("events of watches checked", events.events().size());
        }
      }
    }
  }

  private void countLeases(List<LogEntry> log) {
    Map<Long, Long> grantedIn = new TreeMap<>();
    Set<Long> checkpointed = new TreeSet<>();
    for (LogEntry entry : log) {
      switch (entry.command()) {
        case Command.LeaseGrant grant -> {
          grantedIn.put(grant.id(), entry.term());
          checkpointed.remove(grant.id());
        }
        case Command.LeaseCheckpoint(
                List<Command.LeaseCheckpoint.Remaining> leases,
                long _,
                long _) -> {
          for (Command.LeaseCheckpoint.Remaining lease : leases) {
            if (lease.ttlSeconds() > 0) {
              reached.count("leases checkpointed");
              checkpointed.add(lease.id());
            } else {
              reached.count("lease checkpoints reset");
              checkpointed.remove(lease.id());
            }
          }
        }
        case Command.LeaseRevoke(long id, long decidedIn, long _)
            when decidedIn == entry.term() -> {
          reached.count("leases expired");
          if (checkpointed.remove(id)) {
            reached.count("leases expired after a checkpoint");
          }
          if (grantedIn.getOrDefault(id, decidedIn) < decidedIn) {
            reached.count("leases expired under a later leader");
          }
        }
        case null, default -> {}
      }
    }
  }
}
