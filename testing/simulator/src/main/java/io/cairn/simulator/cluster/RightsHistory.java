// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import io.cairn.kernel.command.Command;
import io.cairn.simulator.check.Rights;
import io.cairn.simulator.check.StoreModel;
import io.cairn.simulator.history.LogEntry;
import io.cairn.spi.environment.OnLane;
import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** The permissions of users as of each applied entry. */
@OnLane("simulation")
public final class RightsHistory {
  private final ClusterInvariants invariants;

  /** A store model to which only access control commands are applied. */
  private final StoreModel model = new StoreModel(SimulatedCluster.CLUSTER_ID);

  private final NavigableMap<Long, Rights> changes = new TreeMap<>(Map.of(0L, Rights.NONE));
  private long replayed;

  RightsHistory(ClusterInvariants invariants) {
    this.invariants = invariants;
  }

  /**
   * Returns every permission state that was in effect between the applied indexes {@code from} and
   * {@code to}, inclusive.
   */
  public Collection<Rights> between(long from, long to) {
    while (replayed < to) {
      LogEntry entry = invariants.entry(++replayed);
      if (entry.command() instanceof Command.Auth change) {
        var _ = model.apply(change, entry.identity(), entry.index(), entry.term());
        changes.put(replayed, model.rights());
      }
    }
    return changes.subMap(Objects.requireNonNull(changes.floorKey(from)), true, to, true).values();
  }
}
