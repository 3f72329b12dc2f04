// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.records.ValueCache;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.store.Bytes;
import java.util.function.BiConsumer;

/**
 * Warms the value cache with the records that recovery reads, so that a restarted member serves its
 * first reads from memory.
 *
 * <p>This is done only for a store that fits into the cache. Recovery does not know which records
 * are current, so a larger store would fill the cache with an arbitrary part of its history.
 */
@ThreadSafe
public final class CachePreload implements BiConsumer<Bytes, Bytes> {
  private final ValueCache cache;

  // Whether records are still being preloaded. The first recovery lane that finds the cache full
  // clears this flag. Other lanes may still add a few records.
  private volatile boolean isLoading;

  /**
   * Fills {@code cache} with the records of {@code engine} if they fit. The cache must be empty.
   */
  public CachePreload(StorageEngine engine, ValueCache cache) {
    this.cache = cache;
    this.isLoading = engine.size().inUseBytes() <= cache.budgetBytes();
  }

  /** Receives a record of {@link Tables#REVISIONS} from recovery. */
  @Override
  public void accept(Bytes key, Bytes record) {
    if (!isLoading || key.length() != RevisionKey.length(false)) {
      return; // Tombstones are not cached, because they are never looked up.
    }
    RevisionKey revision = RevisionKey.parse(key);
    cache.insert(revision.main(), revision.sub(), record);
    if (cache.isFull()) {
      // Stop preloading, because the cache is full. This can happen if the engine compresses
      // records, so that its size on disk understates their size in memory.
      isLoading = false;
    }
  }
}
