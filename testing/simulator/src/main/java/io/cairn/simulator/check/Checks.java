// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.check;

import io.cairn.simulator.history.Conversation;
import io.cairn.simulator.history.History;
import io.cairn.simulator.history.Hold;
import io.cairn.simulator.history.LogEntry;
import io.cairn.simulator.history.Watching;
import java.util.ArrayList;
import java.util.List;

/** Runs all checkers on one history. */
public final class Checks {
  /** The fastest rate at which a simulated clock may run, relative to true time. */
  private static final double CLOCK_RATE_MAX = 1.1;

  private Checks() {}

  /**
   * The result of the checks.
   *
   * @param violations the violations; empty if the history is correct
   * @param components the search's verdict on each component (an independent group of keys); empty
   *     if there was no search
   */
  public record Found(List<Violation> violations, List<SearchCheck.Component> components) {}

  /**
   * Checks a history with all checkers.
   *
   * @param searchSteps the maximum number of search steps per component; 0 for no search
   */
  public static Found run(long clusterId, History history, long searchSteps) {
    List<Violation> violations = new ArrayList<>();
    List<LogEntry> log = history.log();
    boolean orderedFound = false;
    boolean hasLocks = false;
    if (!log.isEmpty()) {
      OrderedCheck.Found ordered = OrderedCheck.run(clusterId, log, history.operations());
      orderedFound = !ordered.violations().isEmpty();
      hasLocks =
          WatchCheck.anyEvent(
              ordered.model(), Hold.ALL_KEYS, Watching.Flags.NONE, 0, Long.MAX_VALUE);
      violations.addAll(ordered.violations());
      for (Watching watching : history.watchings()) {
        violations.addAll(WatchCheck.run(ordered.model(), watching));
      }
      violations.addAll(LeaseCheck.run(log, history.promises(), CLOCK_RATE_MAX));
      violations.addAll(LeaseCheck.ofRevoked(log, history.operations(), history.promises()));
    }
    for (Conversation conversation : history.conversations()) {
      violations.addAll(StreamCheck.run(conversation));
    }
    List<SearchCheck.Component> components =
        searchSteps == 0 ? List.of() : SearchCheck.run(history.operations(), searchSteps, hasLocks);
    for (SearchCheck.Component component : components) {
      if (component.verdict() == SearchCheck.Verdict.VIOLATION) {
        String what = "no linearization exists for the operations on " + component.keys();
        // The ordered check uses the log and is stricter than the search, so it should have found a
        // violation too. If it did not, report that the checkers disagree.
        violations.add(
            new Violation(
                "B", log.isEmpty() || orderedFound ? what : what + "; the checkers disagree"));
      }
    }
    return new Found(violations, components);
  }
}
