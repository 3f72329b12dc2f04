// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.network.PeerNetwork;

/** The health of the other members, as this member sees it. The methods never block. */
@ThreadSafe
public interface PeerHealth {
  /** The result of {@link #connectedNanos} for a member without a connection. */
  long DISCONNECTED = PeerNetwork.DISCONNECTED;

  /** How long the connection to another member has been up, or {@link #DISCONNECTED}. */
  long connectedNanos(long member);

  /**
   * Whether a learner has replicated at least 90% of the leader's committed log. Call this method
   * only on the leader.
   */
  boolean isInSync(long learner);
}
