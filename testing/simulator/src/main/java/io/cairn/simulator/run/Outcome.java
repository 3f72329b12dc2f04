// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.run;

import io.cairn.simulator.check.Violation;
import io.cairn.simulator.history.History;
import java.util.List;
import java.util.Map;

/**
 * The outcome of a run.
 *
 * @param plan the executed plan
 * @param hash a hash of all events; equal for equal plans and builds
 * @param events the number of events
 * @param virtualNanos the duration in virtual time
 * @param violations the violations, none if the run is correct
 * @param reached how often rare situations occurred, and other counters
 * @param trace the last events
 * @param history the observations of clients
 */
public record Outcome(
    Plan plan,
    long hash,
    long events,
    long virtualNanos,
    List<Violation> violations,
    Map<String, Long> reached,
    List<String> trace,
    History history) {
  /** Whether there are no violations. */
  public boolean isGood() {
    return violations.isEmpty();
  }
}
