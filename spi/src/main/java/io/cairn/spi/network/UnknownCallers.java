// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.network;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.ThreadSafe;

/**
 * The optional ability of a {@link MemberNetwork} to report callers that have this member's cluster
 * id, but are neither members nor removed ones. Such a caller shows that a member has founded its
 * cluster a second time. A network with this ability calls a missing peer at least once a second.
 */
@ThreadSafe
public interface UnknownCallers {
  /** Learns of each refused call. The caller has not proven its ids. */
  @FunctionalInterface
  @OnLane("peer-network")
  interface Listener {
    /** Reports a call from the host {@code address}; must return quickly. */
    void called(long member, String address);
  }

  /** Replaces the listener. Earlier calls are not reported. */
  void listen(Listener listener);
}
