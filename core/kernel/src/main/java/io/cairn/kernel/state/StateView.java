// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import io.cairn.kernel.index.IndexView;
import org.jspecify.annotations.Nullable;

/**
 * A published state whose key index is pinned for reading. Close the view promptly, because
 * replaced index pages cannot be freed while it is open.
 *
 * @param state the state
 * @param keys the state's keys, which may be read at the compact revision or any later one
 */
public record StateView(State state, IndexView keys) implements AutoCloseable {

  /** Pins the newest state. */
  public static StateView pin(StatePublisher statePublisher) {
    while (true) {
      State state = statePublisher.state();
      @Nullable IndexView keys = state.store().tryKeys(state.index());
      if (keys != null) {
        return new StateView(state, keys);
      }
    }
  }

  @Override
  public void close() {
    keys.close();
  }
}
