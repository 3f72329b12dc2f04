// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.inspection;

import io.cairn.kernel.index.IndexCursor;
import io.cairn.kernel.index.IndexReader;
import io.cairn.kernel.state.StateView;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The changes of a range that the history can undo. Changes that lie close together form a burst.
 *
 * @param revision the newest revision of the store
 * @param oldestRevision the oldest revision that can be read
 * @param deletions the bursts of deletions, newest first
 * @param puts the bursts of puts, newest first
 */
public record Changes(long revision, long oldestRevision, List<Burst> deletions, List<Burst> puts) {
  /** The maximum length of each list. */
  public static final int BURSTS_MAX = 100;

  /**
   * The index yields changes by key. Those of this many newest revisions are put in order first.
   */
  private static final int ORDERED_MAX = 1 << 20;

  /**
   * The changes between two revisions, both inclusive. An age may be {@link RevisionClock#UNKNOWN}.
   *
   * @param key one of the changed keys
   */
  public record Burst(
      long firstRevision,
      long lastRevision,
      long firstAgeMillis,
      long lastAgeMillis,
      long changes,
      Bytes key) {
    /** Keeps a few simultaneous changes from counting as an enormous rate. */
    private static final long MOMENT_MILLIS = 250;

    /** The duration, which is an estimate if an age is unknown. */
    public long millis() {
      return Bursts.millisBetween(firstRevision, firstAgeMillis, lastRevision, lastAgeMillis);
    }

    /** Ranks bursts. An accident has a high rate, many changes, and often large requests. */
    public double suddenness() {
      double count = (double) Math.max(1, changes);
      return count
          / (millis() + MOMENT_MILLIS)
          * Math.log(count)
          * Math.max(1, count / (lastRevision - firstRevision + 1));
    }
  }

  /**
   * Divides the changes from {@code revisionMin} to {@code revisionMax} into at most {@code
   * burstsMax} bursts of each kind.
   */
  public static Changes read(
      StateView view,
      KeyRange range,
      long revisionMin,
      long revisionMax,
      int burstsMax,
      RevisionClock clock) {
    long oldest = Math.max(1, view.state().compactRevision());
    long first = Math.max(oldest + 1, revisionMin);
    long last = Math.min(view.state().revision(), revisionMax);
    long firstOrdered = burstsMax > 1 ? Math.max(first, last + 1 - ORDERED_MAX) : Long.MAX_VALUE;
    RevisionTimes times = clock.times();
    Bursts deletions = new Bursts(times::ageMillis);
    Bursts puts = new Bursts(times::ageMillis);
    LargeRevisions largeDeletions = new LargeRevisions();
    LargeRevisions largePuts = new LargeRevisions();
    BitSet deleting = new BitSet();
    BitSet putting = new BitSet();
    for (IndexCursor all = view.keys().scan(range, IndexReader.LATEST); all.nextRow(); ) {
      all.forEachChange((revision, isDeletion) -> {
        if (revision >= first && revision <= last) {
          (isDeletion ? largeDeletions : largePuts).add(revision);
          if (revision >= firstOrdered) {
            (isDeletion ? deleting : putting).set((int) (revision - firstOrdered));
          }
        }
      });
    }
    largeDeletions.announceTo(deletions);
    largePuts.announceTo(puts);
    deleting.stream().forEach(offset -> deletions.expect(firstOrdered + offset, 1));
    putting.stream().forEach(offset -> puts.expect(firstOrdered + offset, 1));
    IndexCursor rows = view.keys().scan(range, IndexReader.LATEST);
    Supplier<Bytes> key = () -> FootprintReader.truncated(rows.key());
    while (rows.nextRow()) {
      rows.forEachChange((revision, isDeletion) -> {
        if (revision >= first && revision <= last) {
          (isDeletion ? deletions : puts).add(revision, key);
        }
      });
    }
    int wanted = Math.clamp(burstsMax, 1, BURSTS_MAX);
    return new Changes(view.state().revision(), oldest, deletions.list(wanted), puts.list(wanted));
  }

  /** The first and the last revision of each burst. */
  public List<Long> bounds() {
    return Stream.concat(deletions.stream(), puts.stream())
        .flatMap(burst -> Stream.of(burst.firstRevision(), burst.lastRevision()))
        .toList();
  }

  /** Replaces the ages, which are given in the order of {@link #bounds}. */
  public Changes withAges(long[] millis) {
    PrimitiveIterator.OfLong ages = LongStream.of(millis).iterator();
    return new Changes(revision, oldestRevision, dated(deletions, ages), dated(puts, ages));
  }

  private static List<Burst> dated(List<Burst> bursts, PrimitiveIterator.OfLong ages) {
    List<Burst> dated = new ArrayList<>();
    for (Burst each : bursts) {
      dated.add(
          new Burst(
              each.firstRevision(),
              each.lastRevision(),
              ages.nextLong(),
              ages.nextLong(),
              each.changes(),
              each.key()));
    }
    return dated;
  }
}
