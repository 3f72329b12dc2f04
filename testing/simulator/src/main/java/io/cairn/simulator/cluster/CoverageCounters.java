// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import io.cairn.spi.environment.OnLane;
import java.util.Map;
import java.util.TreeMap;

/**
 * Counts how often each rare situation occurred. The counts reveal which situations the simulation
 * has failed to test.
 */
@OnLane("simulation")
public final class CoverageCounters {
  private final Map<String, Long> counts = new TreeMap<>();

  /** Counts one occurrence. */
  public void count(String situation) {
    counts.merge(situation, 1L, Long::sum);
  }

  /** Counts several occurrences. */
  public void add(String situation, long times) {
    if (times != 0) {
      counts.merge(situation, times, Long::sum);
    }
  }

  /** Returns a map from each situation to the number of times it occurred. */
  public Map<String, Long> counts() {
    return counts;
  }
}
