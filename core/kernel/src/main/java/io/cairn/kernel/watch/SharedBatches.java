// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import io.cairn.internal.Scale;
import io.cairn.kernel.watch.CatchUp.Reading;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Caches the batches that the catch-up lane has read most recently, so that other watchers can
 * reuse them.
 *
 * <p>Watchers fall behind together: after a restart, or in a burst of writes. Separate engine reads
 * for each watcher could not keep pace with new writes, so the watchers would never catch up.
 *
 * <p>Watchers that start at different revisions would request different batches. To align them, a
 * read stops at the next boundary of a cached batch. From that boundary on, the watchers request
 * the same batches.
 */
@OnLane("watch-catch-up")
final class SharedBatches {
  /** The maximum number of cached batches, small enough for a linear search. */
  private static final int BATCHES_MAX = 64;

  private record Entry(Watcher.Selection selection, long from, WatchBatch batch) {
    long bytes() {
      return batch.bytes() + selection.range().key().length() + selection.range().end().length();
    }
  }

  private final long bytesMax;
  private final ArrayDeque<Entry> entries = new ArrayDeque<>();
  private long bytes;
  private long compactRevision;

  SharedBatches(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /**
   * Drops all batches if a compaction has run since the last call. The batches may contain
   * compacted events or previous values, which must not be sent to a watcher. Called before each
   * read.
   */
  void dropUnless(long compactRevision) {
    if (compactRevision != this.compactRevision) {
      this.compactRevision = compactRevision;
      entries.clear();
      bytes = 0;
    }
  }

  /**
   * Returns a cached batch that satisfies {@code wanted} and is no larger than {@code
   * batchBytesMax}, or null if there is none.
   */
  @Nullable WatchBatch find(Reading wanted, long batchBytesMax) {
    for (Entry entry : entries) {
      if (entry.from == wanted.from()
          && wanted.fromSub() == 0
          && entry.batch.next() - 1 <= wanted.to()
          && entry.batch.bytes() <= batchBytesMax
          && entry.selection.equals(wanted.watcher().selection)) {
        return entry.batch;
      }
    }
    return null;
  }

  /**
   * The last revision to read for {@code wanted}. It is chosen so that the watcher's next read
   * lines up with a cached batch.
   */
  long lastToRead(Reading wanted) {
    long last = wanted.to();
    for (Entry entry : entries) {
      long boundary = entry.from > wanted.from() ? entry.from : entry.batch.next();
      if (boundary > wanted.from() && entry.selection.equals(wanted.watcher().selection)) {
        last = Math.min(last, boundary - 1);
      }
    }
    return last;
  }

  /** Caches {@code batch} if it consists of whole revisions. Returns the batch to send. */
  WatchBatch add(Reading wanted, WatchBatch batch) {
    boolean isWhole = wanted.fromSub() == 0 && !batch.fragment() && batch.next() > wanted.from();
    if (!isWhole || batch.bytes() > Math.min(bytesMax, BatchBuilder.BYTES_MAX)) {
      return batch;
    }
    Entry entry = new Entry(wanted.watcher().selection, wanted.from(), inOneArray(batch));
    entries.add(entry);
    bytes += entry.bytes();
    while (bytes > bytesMax || entries.size() > Scale.count(BATCHES_MAX)) {
      bytes -= entries.remove().bytes();
    }
    return entry.batch;
  }

  private static boolean isLargeArray(Bytes run) {
    return run.length() == run.array().length && run.length() >= 1024;
  }

  /**
   * Copies the events of a batch into one array. The copy can be sent with one write, and does not
   * keep the recent log's arrays in memory.
   */
  private static WatchBatch inOneArray(WatchBatch batch) {
    if (batch.runs().stream().allMatch(SharedBatches::isLargeArray)) {
      return batch;
    }
    byte[] events = new byte[(int) batch.bytes()];
    int at = 0;
    for (Bytes run : batch.runs()) {
      run.copyTo(events, at);
      at += run.length();
    }
    return new WatchBatch(List.of(Bytes.of(events)), batch.revision(), batch.next(), 0, false, 0);
  }
}
