// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.network.PeerNetwork;

/** The connections and the replication progress of the other members. */
@ThreadSafe
public final class NetworkHealth implements PeerHealth {
  private final PeerNetwork network;
  private final Consensus consensus;

  /**
   * Creates an instance that gets connection state from {@code network} and replication progress
   * from {@code consensus}.
   */
  public NetworkHealth(PeerNetwork network, Consensus consensus) {
    this.network = network;
    this.consensus = consensus;
  }

  @Override
  public long connectedNanos(long member) {
    long nanos = network.connectedNanos(member);
    return nanos == PeerNetwork.DISCONNECTED ? DISCONNECTED : nanos;
  }

  /**
   * Compares the learner's progress with the commit index, whereas etcd uses the last index of the
   * leader's log. A learner can catch up with the commit index even while the leader is busy.
   */
  @Override
  public boolean isInSync(long learner) {
    long held = consensus.acknowledgedIndex(learner);
    return held > 0 && held / 9.0 >= consensus.status().committedIndex() / 10.0;
  }
}
