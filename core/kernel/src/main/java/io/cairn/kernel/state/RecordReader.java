// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Finds stored key-values by revision: first in the recent log, then in the cache, and then in the
 * engine. Records never change, so a lookup does not need a consistent view of the engine. Records
 * below the compact revision may be missing. Tombstones are never looked up by revision, and are
 * not found here.
 */
@ThreadSafe
public interface RecordReader extends CachedRecords {
  /**
   * Looks up the first {@code count} revisions in memory, without blocking. Returns whether all
   * were found.
   */
  boolean tryRead(long[] mains, int[] subs, int count, @Nullable Bytes[] into);

  /**
   * Reads the encoded key-values of many revisions from memory or from the engine. Cache misses are
   * fetched together and most of them are added to the cache. This method may block, so only read
   * lanes may call it.
   *
   * @param mains main revisions, of which the first {@code count} are read
   * @param subs the corresponding sub revisions
   * @param into receives the records; an element stays null if a compaction has removed the record
   * @throws io.cairn.spi.storage.StorageException.Damaged if a record is damaged, or is missing for
   *     a reason other than compaction
   */
  void read(long[] mains, int[] subs, int count, @Nullable Bytes[] into);

  /**
   * Reads a record that has been replaced. It is cached only if such reads repeat.
   *
   * @return null if a compaction has removed the record, or if it is not in memory and the call
   *     must not block
   */
  @Nullable Bytes readReplaced(long main, int sub, boolean mayBlock);

  /**
   * Reports that the key of a record has been changed or deleted, so that the cache can drop it.
   */
  @OnLane("apply")
  void replaced(long main, int sub);
}
