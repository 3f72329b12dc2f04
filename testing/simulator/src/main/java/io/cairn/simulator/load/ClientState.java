// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.load;

import io.cairn.spi.environment.OnLane;
import java.util.ArrayList;
import java.util.List;

/** Whether the client of one call still waits, as far as its member knows. */
@OnLane("simulation")
public final class ClientState {
  private final List<Runnable> endActions = new ArrayList<>();
  private boolean isAbandoned;
  private boolean hasEnded;

  /** The client closes its side of the connection, but may still read a response. */
  void abandon() {
    isAbandoned = true;
  }

  /** The client cancels the call. Call this method within the member's process. */
  void end() {
    isAbandoned = true;
    hasEnded = true;
    endActions.forEach(Runnable::run);
    endActions.clear();
  }

  boolean isAbandoned() {
    return isAbandoned;
  }

  boolean hasEnded() {
    return hasEnded;
  }

  void onEnd(Runnable action) {
    if (hasEnded) {
      action.run();
    } else {
      endActions.add(action);
    }
  }
}
