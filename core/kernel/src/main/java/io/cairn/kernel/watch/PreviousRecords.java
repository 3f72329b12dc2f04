// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import org.jspecify.annotations.Nullable;

/** Finds the key-value that a key had before an event. */
@ThreadSafe
interface PreviousRecords {
  /**
   * Returns the encoded key-value that {@code key} had at {@code revision - 1}.
   *
   * @param mayBlock whether the engine may be read
   * @return empty if the key did not exist, or if compaction has removed that revision; null if the
   *     record is not in memory and {@code mayBlock} is false
   */
  @Nullable Bytes before(Bytes key, long revision, boolean mayBlock);
}
