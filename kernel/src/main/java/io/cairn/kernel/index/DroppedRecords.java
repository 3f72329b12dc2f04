// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

/**
 * Receives the records that a compaction has removed from the index.
 *
 * <p>The records of one key come oldest first. So if a crash interrupts their removal, the newest
 * remaining record of a deleted key is still its tombstone, and the compaction can be repeated.
 */
@FunctionalInterface
public interface DroppedRecords {
  /**
   * Called when the record of this revision has become unreachable and may be deleted from the
   * engine.
   */
  void dropped(long main, int sub, boolean tombstone);
}
