// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.virtual;

import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.Caller;

/** An endless call whose client tries other members, as etcd's Go client does. */
public final class MobileCall implements Caller.Call {
  @Override
  public boolean triesOtherMembers() {
    return true;
  }

  @Override
  public boolean ended() {
    return false;
  }

  @Override
  public void onEnd(Runnable action) {
    // The call never ends.
  }

  @Override
  public AnswerRoom room() {
    return AnswerRoom.UNBOUNDED;
  }
}
