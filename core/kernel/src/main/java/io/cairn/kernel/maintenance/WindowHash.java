// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import io.cairn.internal.Scale;
import io.cairn.kernel.index.IndexView;
import io.cairn.kernel.maintenance.EngineScan.Progress;
import io.cairn.kernel.peer.PeerRequest;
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
 * Hashes a bounded part of the stored history. Only the records that the window's compact revision
 * retains count, so members with equal data end the window at the same record.
 */
@OnLane("background")
final class WindowHash implements EngineScan<WindowHash.Result> {
  /**
   * The hash of a window.
   *
   * @param next where the next window begins; null if this one has reached its last revision
   */
  record Result(int hash, @Nullable RevisionKey next) {}

  /**
   * A record counts this much more than its length, for its lookup in the index. All releases must
   * agree on this number.
   */
  private static final int RECORD_BYTES = 256;

  private static final long STEP_BYTES = 256 << 10;
  private static final RecordFormat RECORDS = new RecordFormat(Tables.REVISIONS);

  private final PeerRequest.WindowHash window;
  private final Supplier<IndexView> indexes;
  private final RecordHasher hasher;
  private final Cursor records;

  /** The indexes must be readable at the window's compact revision. */
  WindowHash(StorageView view, Supplier<IndexView> indexes, PeerRequest.WindowHash window) {
    if (StoredNumbers.of(view).revision() < window.neededRevision()) {
      throw new StoreException(new Reason.FutureRevision());
    }
    this.window = window;
    this.indexes = indexes;
    this.hasher = new RecordHasher(window.compactRevision(), window.compactRevision());
    this.records =
        view.scan(
            Tables.REVISIONS,
            window.from().encode(),
            RevisionKey.firstOf(window.lastRevision() + 1));
  }

  @Override
  public Progress<Result> step() {
    try (IndexView index = indexes.get()) {
      for (long read = 0; read < Scale.bytes(STEP_BYTES); ) {
        if (!records.next()) {
          return new Progress.Done<>(new Result(hasher.hash(), null));
        }
        Bytes key = records.key();
        Bytes record = RECORDS.open(key, records.value());
        read += RECORD_BYTES + record.length();
        hasher.add(key, record, index);
        if (hasher.bytes() + RECORD_BYTES * hasher.records() >= window.bytes()) {

          return new Progress.Done<>(new Result(hasher.hash(), RevisionKey.parse(key).next()));
        }
      }
      return new Progress.More<>();
    }
  }

  @Override
  public void close() {
    records.close();
  }
}
