// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.plugin;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.StoreService;

/**
 * A component that runs alongside the store, or that provides a service which other plugins look up
 * by type.
 */
@ThreadSafe
public interface Extension {
  /**
   * Starts the extension once the store has recovered its state. The cluster may have no leader
   * yet. This method must not wait for a leader.
   */
  default void start(StoreService store) {}

  /**
   * Stops the extension. The server calls this only for a started extension, and before stopping
   * the store.
   */
  default void stop() {}
}
