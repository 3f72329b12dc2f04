// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.apply;

import io.cairn.spi.consensus.SnapshotSink;
import io.cairn.spi.consensus.SnapshotSource;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;

/** Sends snapshots to other members and receives them. */
@OnLane("snapshot")
public interface Snapshots {
  /** Starts to send a snapshot of the published state, from the position {@code resumeFrom}. */
  SnapshotSource send(Bytes resumeFrom);

  /** Starts to receive a snapshot, to be installed in {@code machine}. */
  SnapshotSink receive(ReplicatedState machine);
}
