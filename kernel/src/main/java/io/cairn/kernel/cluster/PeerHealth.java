// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.spi.environment.ThreadSafe;

/** The health of the other members, as this member sees it. Never blocks. */
@ThreadSafe
public interface PeerHealth {
  /** The result of {@link #connectedNanos} for a member without a connection. */
  long DISCONNECTED = -1;

  /** How long the connection to another member has been up, or {@link #DISCONNECTED}. */
  long connectedNanos(long member);

  /** Whether a learner has replicated 90% of the leader's log; called on the leader only. */
  boolean isInSync(long learner);
}
