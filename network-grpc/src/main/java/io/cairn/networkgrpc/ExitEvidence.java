// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.spi.environment.OnLane;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Concludes from the attempts of a {@link Link} that the member's process has exited. Only attempts
 * at the address that last worked count, because a member need not listen at all of its addresses.
 */
@OnLane("peer-network")
final class ExitEvidence {
  /**
   * A proxy accepts a connection and then closes it, whether the member has exited or the proxy has
   * a brief problem. So one such attempt proves less than a refusal.
   */
  private static final int CLOSED_ATTEMPTS = 3;

  private @Nullable InetSocketAddress working;
  private boolean hasCalledBack;
  private int closedAttempts;

  /** Records a handshake or a rejection, which only a running member sends. */
  void responded(InetSocketAddress address) {
    working = address;
    hasCalledBack = false;
    closedAttempts = 0;
  }

  /** Records a {@link CallBack}. It does not show which address works, so all of them count. */
  void calledBack() {
    hasCalledBack = true;
    closedAttempts = 0;
  }

  boolean hasCalledBack() {
    return hasCalledBack;
  }

  /** Records an attempt without a response, and returns whether the process counts as exited. */
  boolean failed(InetSocketAddress address, boolean isRefused) {
    return (hasCalledBack || address.equals(working))
        && (isRefused || ++closedAttempts >= CLOSED_ATTEMPTS);
  }
}
