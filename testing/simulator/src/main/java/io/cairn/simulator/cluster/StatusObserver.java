// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusStatus;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.OnLane;
import org.jspecify.annotations.Nullable;

/** Tracks the status of a member after each event. */
@OnLane("simulation")
final class StatusObserver {
  private final SimulatedCluster cluster;
  private final SimulatedMember member;

  /** The last status that the member's current process reported. */
  private @Nullable ConsensusStatus last;

  /**
   * The highest committed index that this member has acknowledged to a leader. The value is kept
   * across the member's restarts.
   */
  private long acknowledged;

  StatusObserver(SimulatedCluster cluster, SimulatedMember member) {
    this.cluster = cluster;
    this.member = member;
  }

  /** Resets the observer when the member starts a new process. */
  void begins() {
    last = null;
  }

  /** Checks the current status. The call is cheap if nothing relevant has changed. */
  @SuppressWarnings("ReferenceEquality") // The status is replaced when it changes.
  void look(Consensus consensus) {
    ConsensusStatus status = consensus.status();
    if (status != last) {
      cluster.invariants().statusChanged(member, last, status);
      last = status;
    }
    if (status.leadership().self()) {
      for (SimulatedMember other : cluster.members().values()) {
        long held = Math.min(consensus.acknowledgedIndex(other.id()), status.committedIndex());
        StatusObserver observer = other.statusObserver();
        observer.acknowledged = Math.max(observer.acknowledged, held);
      }
    }
  }

  /** Checks the fields of the log message that the member writes after recovering its Raft log. */
  void recovered(EventLog.Field... fields) {
    for (EventLog.Field field : fields) {
      if (field.name().equals("last-index") && field.value() instanceof Long index) {
        cluster.invariants().recoveredLog(member, index, acknowledged);
      }
    }
  }
}
