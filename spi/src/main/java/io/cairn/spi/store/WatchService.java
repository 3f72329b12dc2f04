// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

import io.cairn.spi.environment.ThreadSafe;

/** The service that watches keys for changes (V6-V10). */
@ThreadSafe
public interface WatchService {
  /**
   * Opens a stream that carries any number of watchers.
   *
   * @param wake is called when a message may have arrived since {@link WatchStream#next} returned
   *     null. The callback runs on any thread and must be short. One call may stand for several
   *     messages, or for none.
   * @throws StoreException if the caller requires a leader and there is none, or the member is a
   *     learner
   */
  WatchStream open(Caller caller, Runnable wake);
}
