// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.inspection;

import io.cairn.kernel.index.IndexCursor;
import io.cairn.kernel.index.IndexReader;
import io.cairn.kernel.state.StateView;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import java.util.ArrayList;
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
      Bytes key) {}

  /**
   * Divides all changes up to {@code revisionMax} into at most {@code burstsMax} bursts of each
   * kind.
   */
  public static Changes read(
      StateView view, KeyRange range, long revisionMax, int burstsMax, RevisionClock clock) {
    long oldest = Math.max(1, view.state().compactRevision());
    Bursts deletions = new Bursts(clock::ageMillis);
    Bursts puts = new Bursts(clock::ageMillis);
    LargeRevisions large = new LargeRevisions();
    for (IndexCursor all = view.keys().scan(range, IndexReader.LATEST); all.nextRow(); ) {
      all.forEachChange((revision, isDeletion) -> {
        if (isDeletion && revision > oldest && revision <= revisionMax) {
          large.add(revision);
        }
      });
    }
    large.announceTo(deletions);
    IndexCursor rows = view.keys().scan(range, IndexReader.LATEST);
    Supplier<Bytes> key = () -> FootprintReader.truncated(rows.key());
    while (rows.nextRow()) {
      rows.forEachChange((revision, isDeletion) -> {
        if (revision > oldest && revision <= revisionMax) {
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
