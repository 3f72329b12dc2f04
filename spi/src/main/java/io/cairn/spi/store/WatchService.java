// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

import io.cairn.spi.environment.ThreadSafe;

/** The service that watches keys for changes (V6-V10). */
@ThreadSafe
public interface WatchService {
  /**
   * Opens a stream that carries any number of watchers.
   *
   * @param wake tells the caller to poll again after {@link WatchStream#next} has returned null.
   *     The callback runs on any thread and must be short. A wake-up may be followed by any number
   *     of new messages, including none.
   * @throws StoreException if the caller requires a leader and there is none, or the member is a
   *     learner
   */
  WatchStream open(Caller caller, Runnable wake);
}
