// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

/**
 * Receives the records that a compaction has removed from the index.
 *
 * <p>The records of each key arrive oldest first, so a tombstone is removed only after the key's
 * older values. A crash during the removal therefore cannot bring a deleted key back, and the
 * compaction can safely be repeated.
 */
@FunctionalInterface
public interface DroppedRecords {
  /**
   * Called when the record of this revision has become unreachable and may be deleted from the
   * engine.
   */
  void dropped(long main, int sub, boolean tombstone);
}
