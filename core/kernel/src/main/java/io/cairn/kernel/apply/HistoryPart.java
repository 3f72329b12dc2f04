// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.apply;

import io.cairn.kernel.index.IndexLoader;
import io.cairn.kernel.records.RecordFormat;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import java.util.function.BiConsumer;

/**
 * A revision range of the stored history that recovery loads into the key index. For each key, the
 * index keeps the lease from the newest record.
 */
@OnLane("owner")
final class HistoryPart {
  private static final RecordFormat RECORDS = new RecordFormat(Tables.REVISIONS);

  /** The key at which reading continues. */
  private Bytes next;

  private final Bytes to;
  private final IndexLoader loader;
  private final IndexLoader.Partition partition;

  /**
   * Creates the revision range that starts at {@code from} (inclusive) and ends at {@code to}
   * (exclusive).
   *
   * @param partition the number of the loader's partition that receives these revisions
   */
  HistoryPart(long from, long to, IndexLoader loader, int partition) {
    this.next = RevisionKey.firstOf(from);
    this.to = RevisionKey.firstOf(to);
    this.loader = loader;
    this.partition = loader.partition(partition);
  }

  /**
   * Loads this revision range concurrently with other ranges. Loading stops early if the loader
   * must merge its sorted runs.
   */
  void loadConcurrently(StorageView view, BiConsumer<Bytes, Bytes> witness) {
    read(view, to, Long.MAX_VALUE, witness);
    partition.pause();
  }

  /**
   * Loads the remaining revisions and completes the partition. All earlier revision ranges must be
   * fully loaded, and no other range may be loading.
   *
   * @param witness receives the key and the content of each record
   */
  void load(StorageView view, BiConsumer<Bytes, Bytes> witness) {
    try (partition) {
      while (next.compareTo(to) < 0) {
        loadSome(view, to, Long.MAX_VALUE, witness);
      }
    }
  }

  /**
   * Loads the next batch of revisions before {@code until}, up to about {@code bytesMax} bytes. The
   * preconditions of {@link #load} apply.
   */
  void loadSome(StorageView view, Bytes until, long bytesMax, BiConsumer<Bytes, Bytes> witness) {
    if (loader.isCrowded()) {
      partition.consolidate();
    }
    read(view, until, bytesMax, witness);
  }

  private void read(
      StorageView view, Bytes until, long bytesMax, BiConsumer<Bytes, Bytes> witness) {
    if (next.compareTo(until) >= 0) {
      return;
    }
    long bytes = 0;
    try (Cursor cursor = view.scan(Tables.REVISIONS, next, until)) {
      while (cursor.next()) {
        Bytes key = cursor.key();
        if (bytes >= bytesMax || loader.isCrowded()) {
          next = key;
          return;
        }
        Bytes content = RECORDS.open(key, cursor.value());
        bytes += content.length();
        add(revisionOf(key), KeyValueFormat.decode(content));
        witness.accept(key, content);
      }
    }
    next = until;
  }

  private void add(RevisionKey at, KeyValue kv) {
    partition.add(kv, at.main(), at.sub(), at.tombstone());
  }

  /** Decodes the revision from the storage key of a record. */
  static RevisionKey revisionOf(Bytes key) {
    try {
      return RevisionKey.parse(key);
    } catch (IllegalArgumentException malformed) {
      throw new StorageException.Damaged(
          "table 'revisions' contains a key that is not a revision", malformed);
    }
  }
}
