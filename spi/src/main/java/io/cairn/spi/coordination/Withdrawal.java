// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.coordination;

import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.Caller;

/**
 * The call that deletes the key of a contender that has stopped waiting. It is never cancelled.
 *
 * <p>Interceptors do not see this call (I6), because a key that remains would block the lock for
 * all clients. They have allowed a put of that key with a lease, whose expiry would delete it too.
 *
 * @param remoteAddress the address of the contender
 */
public record Withdrawal(String remoteAddress) implements Caller.Call {
  @Override
  public boolean ended() {
    return false;
  }

  @Override
  public void onEnd(Runnable action) {
    // The call is never cancelled, so the action never runs.
  }

  @Override
  public AnswerRoom room() {
    return AnswerRoom.UNBOUNDED;
  }
}
