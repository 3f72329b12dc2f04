// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import io.cairn.archive.format.DamagedObjectException;
import io.cairn.archive.format.Item;
import io.cairn.archive.format.Point;
import io.cairn.archive.format.Segment;
import io.cairn.archive.format.Timeline;
import io.cairn.internal.Scale;
import io.cairn.kernel.records.RecordFormat;
import io.cairn.kernel.state.StoredNumbers;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The newest archived position in a timeline. A new leader resumes archiving there if the archived
 * deltas match the leader's own history.
 *
 * <p>The deltas may belong to a different history if the leader's data is a copy, or if a database
 * failover has lost entries of the log. In both cases the same revision number can stand for
 * different changes, so comparing the numbers is not enough.
 *
 * @param delta the newest delta, or null if there is none
 * @param record the newest record, or null if it could not be found
 */
record ArchiveEnd(@Nullable Segment delta, Item.@Nullable KeyChange record) {
  /** The search for the newest delta begins this many entries before the applied index. */
  private static final int SEARCH_ENTRIES = 1024;

  private static final RecordFormat FORMAT = new RecordFormat(Tables.REVISIONS);

  /**
   * Finds the newest delta in {@code timeline}, searching backwards from {@code appliedIndex}. This
   * method blocks on the object store.
   */
  static ArchiveEnd find(Timeline timeline, long appliedIndex) throws IOException {
    AtomicReference<@Nullable Segment> newest = new AtomicReference<>();
    AtomicReference<@Nullable Segment> withRecords = new AtomicReference<>();
    long from = appliedIndex;
    long step = Scale.count(SEARCH_ENTRIES);
    do {
      from = Math.max(0, from - step);
      step *= 8;
      timeline.listSegments(
          Segment.DELTAS,
          from,
          delta -> {
            newest.set(delta);
            if (delta.to().revision() > delta.from().revision()) {
              withRecords.set(delta);
            }
            return true;
          });
    } while (newest.get() == null && from > 0);
    Segment written = withRecords.get();
    return new ArchiveEnd(newest.get(), written == null ? null : findLastRecord(timeline, written));
  }

  /** Returns the last archived revision, or 0 if there are no deltas. */
  long revision() {
    return delta == null ? 0 : delta.to().revision();
  }

  /**
   * Whether the archive and {@code view} have the same history. The view must have reached the
   * newest archived position, and must agree with the newest archived record.
   */
  boolean isPartOf(StorageView view) {
    StoredNumbers stored = StoredNumbers.of(view);
    if (delta != null
        && !delta.to().isWithin(new Point(stored.appliedIndex(), stored.revision()))) {
      return false;
    }
    if (delta != null
        && delta.to().index() == stored.appliedIndex()
        && delta.to().revision() != stored.revision()) {
      return false;
    }
    Item.KeyChange archived = record;
    if (archived == null) {
      return true;
    }
    Bytes key = archived.at().encode();
    // If the engine lacks the archived record, the callback below does not run and this initial
    // value is the result. A missing record counts as a match only if compaction could have removed
    // it.
    boolean[] matches = {archived.at().main() <= stored.compactRevision()};
    view.get(
        Tables.REVISIONS,
        List.of(key),
        (_, value) -> matches[0] = FORMAT.open(key, value).equals(archived.record()));
    return matches[0];
  }

  private static Item.@Nullable KeyChange findLastRecord(Timeline timeline, Segment delta)
      throws IOException {
    AtomicReference<Item.@Nullable KeyChange> found = new AtomicReference<>();
    try {
      timeline
          .withKeys(timeline.keys().withUnencrypted())
          .readItems(
              delta,
              delta.parts(),
              item -> {
                if (item instanceof Item.KeyChange change) {
                  found.set(change);
                }
              });
    } catch (DamagedObjectException _) {
      // Damage must not stop archiving, and KeyGuard decides about an unknown key.
      return null;
    }
    Item.KeyChange last = found.get();
    return last == null ? null : new Item.KeyChange(last.at(), last.record().compact());
  }
}
