// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import io.cairn.kernel.records.RecordCache;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.store.Bytes;
import java.util.function.BiConsumer;

/**
 * Warms the cache with the records that recovery reads, if the store fits into it. Recovery does
 * not know which records are current, so a larger store would fill the cache with an arbitrary part
 * of its history.
 */
@ThreadSafe
public final class CachePreload implements BiConsumer<Bytes, Bytes> {
  private final RecordCache cache;
  private final boolean fits;

  public CachePreload(StorageEngine engine, RecordCache cache) {
    this.cache = cache;
    this.fits = engine.size().inUseBytes() <= cache.ownBytesMax();
  }

  /** Receives a record of {@link Tables#REVISIONS}. Tombstones are never looked up. */
  @Override
  public void accept(Bytes key, Bytes record) {
    if (fits && key.length() == RevisionKey.length(false)) {
      RevisionKey revision = RevisionKey.parse(key);
      cache.recovered(revision.main(), revision.sub(), record);
    }
  }
}
