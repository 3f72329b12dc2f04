// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Finds stored key-values by revision: first in the recent log, then in the caches, and then in the
 * engine. Records never change, so a lookup does not need a consistent view of the engine. Records
 * below the compact revision may be missing. Tombstones are never looked up by revision, and are
 * not found here.
 */
@ThreadSafe
public interface RecordReader {
  /**
   * Returns the encoded key-value, or null if it is not in memory. The result may be a copy. This
   * method never blocks.
   */
  @Nullable Bytes tryRead(long main, int sub);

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
  default void read(long[] mains, int[] subs, int count, @Nullable Bytes[] into) {
    var _ = readWithin(Long.MAX_VALUE, mains, subs, count, into);
  }

  /**
   * Reads a record from the engine without caching it. This suits a record that has been replaced,
   * because it would displace current ones. The call may block.
   *
   * @return null if a compaction has removed the record
   */
  @Nullable Bytes readUncached(long main, int sub);

  /** Reports that the key of a record has been changed or deleted, so that caches can drop it. */
  @OnLane("apply")
  void replaced(long main, int sub);

  /**
   * Works like {@link #read}, but copies at most {@code bytesMax} bytes of records.
   *
   * @return false if the records exceed that size; {@code into} is then incomplete
   */
  boolean readWithin(long bytesMax, long[] mains, int[] subs, int count, @Nullable Bytes[] into);
}
