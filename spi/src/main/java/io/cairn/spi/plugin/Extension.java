// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.plugin;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.StoreService;

/** A part that runs alongside the store, or that other plugins find by its type. */
@ThreadSafe
public interface Extension {
  /**
   * Starts the part once the store has recovered its state. The cluster may have no leader yet.
   * This method must not wait for a leader.
   */
  default void start(StoreService store) {}

  /** Stops a part that has been started, while the store still runs. */
  default void stop() {}
}
