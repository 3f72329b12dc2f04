// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.snapshot;

import io.cairn.consensusraft.core.SnapshotPoint;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.environment.ThreadSafe;

/**
 * Receives the outcomes of snapshot transfers. The methods are called on the transfer lane and must
 * not block.
 */
@ThreadSafe
public interface SnapshotOutcomes {
  /**
   * Reports that {@code member} has installed the snapshot at {@code index}. An index of 0 means
   * that the transfer failed.
   */
  void sent(long member, long index);

  /**
   * Called when a snapshot has arrived. The implementation must later call {@link
   * SnapshotTransfers#installed} or {@code ignored}.
   */
  void arrived(ReceivedSnapshot receivedSnapshot);

  /** Called when {@code member} has asked for a snapshot. */
  default void wanted(long member) {}

  /** Returns the snapshot metadata for the state at {@code point}. */
  SnapshotPoint describe(AppliedPoint point);
}
