// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.network.PeerNetwork;

/** The connections and the replication progress of the other members. */
@ThreadSafe
public record NetworkHealth(PeerNetwork network, Consensus consensus) implements PeerHealth {

  @Override
  public long connectedNanos(long member) {
    return network.connectedNanos(member);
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
