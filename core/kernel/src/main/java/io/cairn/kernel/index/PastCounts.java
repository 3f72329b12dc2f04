// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import io.cairn.internal.Scale;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Counts the keys of a range at a past revision, which the tree's own counts do not cover.
 *
 * <p>Each page of a list reports how many keys are left. The count of a page is therefore kept, and
 * the next page only subtracts the keys between the two. A count stays true while its revision can
 * be read.
 */
@ThreadSafe
final class PastCounts {
  private static final int LISTS_MAX = 64;

  /** A shorter range is cheap to count again. */
  private static final int KEYS_MIN = 1000;

  private static final int RANGE_BYTES_MAX = 4096;

  /** Counts as {@link #scan} does. */
  @FunctionalInterface
  interface Scanner {
    long count(IndexReader index, KeyRange range, long revision);
  }

  private record Count(KeyRange range, long revision, long keys) {
    boolean covers(KeyRange rest, long at) {
      return revision == at
          && range.end().equals(rest.end())
          && range.key().compareTo(rest.key()) <= 0;
    }
  }

  // Any reader may replace any entry. Entries are immutable, and a lost one only costs a scan.
  private final AtomicReferenceArray<@Nullable Count> counts =
      new AtomicReferenceArray<>(LISTS_MAX);
  private final AtomicInteger added = new AtomicInteger();

  private final Scanner scanner;

  PastCounts(Scanner scanner) {
    this.scanner = scanner;
  }

  /** The revision must be readable in {@code index}, and completely applied. */
  long count(IndexReader index, KeyRange range, long revision) {
    if (range.isSingle() || range.isVoid()) {
      return scanner.count(index, range, revision);
    }
    Count nearest = null;
    int slot = 0;
    for (int i = 0; i < LISTS_MAX; i++) {
      Count known = counts.get(i);
      if (known != null
          && known.covers(range, revision)
          && (nearest == null || known.keys < nearest.keys)) {
        nearest = known;
        slot = i;
      }
    }
    if (nearest != null && nearest.range.key().equals(range.key())) {
      return nearest.keys;
    }
    if (nearest != null) {
      KeyRange passed = new KeyRange(nearest.range.key(), range.key());
      // As the end of a range, the lowest key would mean that there is no end.
      if (!passed.isOpenEnded() && index.count(passed, IndexReader.LATEST) <= nearest.keys / 2) {
        return keep(slot, range, revision, nearest.keys - scanner.count(index, passed, revision));
      }
    }
    long keys = scanner.count(index, range, revision);
    return keys < Scale.count(KEYS_MIN)
        ? keys
        : keep(Math.floorMod(added.getAndIncrement(), LISTS_MAX), range, revision, keys);
  }

  private long keep(int slot, KeyRange range, long revision, long keys) {
    if (range.key().length() + range.end().length() <= RANGE_BYTES_MAX) {
      // The bounds may be slices of a large request.
      KeyRange copy =
          new KeyRange(Bytes.of(range.key().toByteArray()), Bytes.of(range.end().toByteArray()));
      counts.set(slot, new Count(copy, revision, keys));
    }
    return keys;
  }

  /** Counts by visiting each key. */
  static long scan(IndexReader index, KeyRange range, long revision) {
    IndexCursor cursor = index.scan(range, revision);
    long count = 0;
    while (cursor.next()) {
      count++;
    }
    return count;
  }
}
