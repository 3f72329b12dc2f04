// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import io.cairn.internal.Scale;
import io.cairn.kernel.index.IndexView;
import io.cairn.kernel.maintenance.HistoryHash.Outcome;
import io.cairn.kernel.records.RecordFormat;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.state.StoredNumbers;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The hash over the history of keys up to a revision R. The hash is the same on all members and
 * equal to etcd's hash.
 *
 * <p>{@link RecordHasher} uses the index to decide which records are included. Each step of the
 * scan opens its own view of the index, because a long-lived view would prevent index pages from
 * being freed. While the scan runs, the caller must ensure that no record newer than the compact
 * revision is freed.
 */
@OnLane("background")
final class HistoryHash implements EngineScan<Outcome> {
  /**
   * The result of hashing the history.
   *
   * @param compactRevision the compact revision, -1 if there never was a compaction
   * @param hashRevision the revision up to which the history was hashed
   */
  record Outcome(int hash, long compactRevision, long hashRevision) {}

  private static final RecordFormat RECORDS = new RecordFormat(Tables.REVISIONS);
  private static final int STEP_RECORDS = 500;
  private static final long STEP_BYTES = 256 * 1024;

  private final Supplier<IndexView> indexes;
  private final long floor;
  private final long revision;

  private final Cursor records;
  private final RecordHasher hasher;

  private HistoryHash(StorageView view, Supplier<IndexView> indexes, long floor, long revision) {
    this.indexes = indexes;
    this.hasher = new RecordHasher(floor, revision);
    this.floor = floor;
    this.revision = revision;
    this.records = view.scan(Tables.REVISIONS, Bytes.EMPTY, RevisionKey.firstOf(revision + 1));
  }

  /**
   * Starts to hash {@code view} up to the revision {@code wanted}. A value of 0 hashes the whole
   * view.
   *
   * @param indexes supplies a pinned view of the latest key index
   * @throws StoreException if {@code wanted} is a future or a compacted revision
   */
  static HistoryHash open(StorageView view, Supplier<IndexView> indexes, long wanted) {
    StoredNumbers numbers = StoredNumbers.of(view);
    long floor = numbers.compactRevision();
    long revision = wanted == 0 ? numbers.revision() : wanted;
    if (revision > numbers.revision()) {
      throw new StoreException(new Reason.FutureRevision());
    }
    if (revision < floor) {
      throw new StoreException(new Reason.Compacted(floor));
    }
    return new HistoryHash(view, indexes, floor, revision);
  }

  /**
   * Returns the hash of an empty history. That is the hash that etcd returns when a client requests
   * a negative revision.
   */
  static Outcome ofNothing(long floor, long wanted) {
    return new Outcome(new RecordHasher(floor, wanted).hash(), floor, wanted);
  }

  @Override
  public Progress<Outcome> step() {
    if (floor < 0) {
      return step(null);
    }
    try (IndexView index = indexes.get()) {
      return step(index);
    }
  }

  private Progress<Outcome> step(@Nullable IndexView index) {
    long bytes = 0;
    for (int i = 0; i < Scale.count(STEP_RECORDS) && bytes < STEP_BYTES; i++) {
      if (!records.next()) {
        return new Progress.Done<>(new Outcome(hasher.hash(), floor, revision));
      }
      Bytes key = records.key();
      Bytes record = RECORDS.open(key, records.value());
      bytes += record.length();
      hasher.add(key, record, index);
    }
    return new Progress.More<>();
  }

  @Override
  public void close() {
    records.close();
  }
}
