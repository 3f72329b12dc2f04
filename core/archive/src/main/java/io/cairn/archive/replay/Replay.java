// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.replay;

import io.cairn.archive.format.DamagedObjectException;
import io.cairn.archive.format.Item;
import io.cairn.archive.format.Point;
import io.cairn.archive.format.Segment;
import io.cairn.archive.format.Timeline;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.snapshot.SnapshotReader;
import io.cairn.kernel.state.ChangeJournal;
import io.cairn.kernel.state.StoredNumbers;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One pass over a base snapshot and its deltas. The pass returns the records in order. It also
 * collects the leases, the users and the compact revision. The collected data is complete once
 * {@link #next} has returned false.
 *
 * <p><b>Failure.</b> {@link DamagedObjectException} for an object that is missing or invalid.
 */
@OnLane("caller")
final class Replay {
  private final Timeline timeline;
  private final Executor downloads;
  private final Point end;
  private final Predicate<Segment> usable;
  private final LongConsumer progress;
  private final Map<String, NavigableMap<Bytes, Bytes>> tables = new TreeMap<>();

  /**
   * The row changes that have been read but not yet applied. They take effect at the next {@link
   * Item.Reached} item.
   */
  private final List<Mutation> pendingRows = new ArrayList<>();

  private @Nullable SnapshotReader base;

  private Segment segment;
  private Iterator<Segment> laterDeltas;
  private ItemStream deltaItems;

  private boolean ended;

  /** The point from which the current delta is replayed. The delta itself may begin earlier. */
  private Point entered;

  private RevisionKey at = new RevisionKey(0, 0, false);
  private Bytes record = Bytes.EMPTY;
  private long revision;
  private long millis;
  private long compactRevision = -1;
  private @Nullable HistoryVisitor visitor;

  Replay(
      Timeline timeline,
      Executor downloads,
      Segment base,
      Chain chain,
      Predicate<Segment> usable,
      LongConsumer progress) {
    this.timeline = timeline;
    this.downloads = downloads;
    this.end = chain.end();
    this.usable = usable;
    this.progress = progress;
    this.segment = base;
    follow(chain);
    this.entered = segment.to();
    this.revision = entered.revision();
    this.millis = segment.millis();
  }

  /** Moves to the next record. Returns false after the last one. */
  boolean next() throws IOException {
    try {
      return segment.kind() == Segment.Kind.BASE ? nextOfBase() || nextOfDeltas() : nextOfDeltas();
    } catch (IllegalArgumentException e) {
      throw DamagedObjectException.malformed(timeline.path(segment.name()), e);
    }
  }

  /** Makes the whole pass, and returns its last revision. */
  long passTo(HistoryVisitor target) throws IOException {
    visitor = target;
    target.begin(revision);
    while (next()) {
      target.visit(HistoryVisitor.decode(at, record));
    }
    target.reached(revision, millis);
    return revision;
  }

  RevisionKey at() {
    return at;
  }

  Bytes record() {
    return record;
  }

  long revision() {
    return revision;
  }

  /**
   * The time at which the cluster was at the replayed revision, accurate to a tenth of a second.
   */
  long millis() {
    return millis;
  }

  long compactRevision() {
    return compactRevision;
  }

  /** Returns the rows collected for {@code table}, which is one of {@link ChangeJournal#TABLES}. */
  NavigableMap<Bytes, Bytes> rows(Table table) {
    return tables.computeIfAbsent(table.name(), _ -> new TreeMap<>());
  }

  private void follow(Chain chain) {
    laterDeltas = chain.deltas().iterator();
    deltaItems = new ItemStream(timeline, downloads, ItemStream.objects(chain.deltas()), progress);
  }

  private boolean nextOfBase() throws IOException {
    if (ended) {
      return false;
    }
    SnapshotReader reader = base != null ? base : openBase();
    base = reader;
    if (reader.next()) {
      at = reader.at();
      record = reader.record();
      return true;
    }
    StoredNumbers numbers = reader.finish(this::apply);
    require(
        new Point(numbers.appliedIndex(), numbers.revision()).equals(entered),
        "the snapshot does not match the position in its object name");
    compactRevision = numbers.compactRevision();
    leaveSegment();
    return false;
  }

  private SnapshotReader openBase() throws IOException {
    if (!(ItemStream.first(timeline, segment, segment.parts())
            instanceof Item.RecordParts(int count))
        || count > segment.parts()) {
      throw new IllegalArgumentException("the object does not describe a base");
    }
    return new SnapshotReader(parts(0, count), parts(count, segment.parts()));
  }

  private SnapshotReader.Parts parts(int from, int to) {
    ItemStream items =
        new ItemStream(timeline, downloads, ItemStream.objects(segment, from, to), progress);
    return () ->
        switch (items.next()) {
          case null -> null;
          case Item.SnapshotPart(Bytes part) -> part;
          case Item _ ->
              throw new IllegalArgumentException("a base contains an item that belongs in a delta");
        };
  }

  private boolean nextOfDeltas() throws IOException {
    while (!ended) {
      switch (nextItem()) {
        case Item.KeyChange change -> {
          if (change.at().main() > end.revision()) {
            endWithinDelta();
          } else if (change.at().main() > entered.revision()) {
            advance(change);
            return true;
          }
        }
        case Item.RowChange(Mutation row) -> pendingRows.add(row);
        case Item.Reached reached -> reach(reached);
        case Item.Previous _, Item.LastedUntil _, Item.Replaces _ -> {}
        case Item.SnapshotPart _, Item.RecordParts _ ->
            throw new IllegalArgumentException("a delta contains an item that belongs in a base");
      }
    }
    return false;
  }

  private Item nextItem() throws IOException {
    while (true) {
      try {
        Item item = deltaItems.next();
        if (item == null) {
          throw new IllegalArgumentException(
              "the delta is truncated: it ends earlier than its name indicates");
        }
        return item;
      } catch (DamagedObjectException e) {
        if (!followMerged()) {
          throw e;
        }
      }
    }
  }

  /**
   * Continues with other deltas if the leader has merged the current one since it was listed. Only
   * deltas of one object are merged, so none of its items has been read.
   */
  private boolean followMerged() throws IOException {
    if (segment.parts() > 0) {
      return false;
    }
    Chain rest = Chain.plan(timeline, entered, end, usable);
    if (!rest.reachesTarget() || rest.deltas().isEmpty() || rest.deltas().contains(segment)) {
      return false;
    }
    follow(rest);
    leaveSegment();
    return true;
  }

  private void advance(Item.KeyChange change) {
    RevisionKey next = change.at();
    require(
        next.sub() == 0
            ? next.main() == revision + 1
            : next.main() == at.main() && next.sub() - 1 == at.sub(),
        "its records are not consecutive");
    at = next;
    record = change.record();
    revision = next.main();
    millis = -1;
  }

  private void reach(Item.Reached reached) {
    Point point = reached.point();
    if (!point.isWithin(end)) {
      end(reached);
      return;
    }
    if (point.index() > entered.index()) {
      require(
          point.revision() == revision,
          "the last record does not have the revision that the object declares");
      pendingRows.forEach(this::apply);
      compactRevision = reached.compactRevision();
      millis = reached.millis();
      if (visitor != null) {
        visitor.reached(revision, millis);
      }
    }
    pendingRows.clear();
    if (point.equals(segment.to())) {
      entered = point;
      leaveSegment();
    }
  }

  private void endWithinDelta() throws IOException {
    while (!ended) {
      if (nextItem() instanceof Item.Reached reached) {
        end(reached);
      }
    }
  }

  /**
   * Ends the pass just before the item {@code next}. If the last records had no timestamp, the pass
   * takes its end time from {@code next}.
   */
  private void end(Item.Reached next) {
    require(
        revision == end.revision(),
        "the last record does not have the revision that the object declares");
    millis = millis < 0 ? next.millis() : millis;
    ended = true;
  }

  private void leaveSegment() {
    ended = !laterDeltas.hasNext();
    if (!ended) {
      segment = laterDeltas.next();
    }
  }

  /**
   * Applies a row mutation. The bytes are copied, because a slice would keep the whole archive
   * object in memory.
   */
  private void apply(Mutation mutation) {
    if (!ChangeJournal.TABLES.contains(mutation.table())) {
      return;
    }
    NavigableMap<Bytes, Bytes> rows = rows(mutation.table());
    switch (mutation) {
      case Mutation.Put put -> rows.put(put.key().compact(), put.value().compact());
      case Mutation.Delete delete -> rows.remove(delete.key());
      case Mutation.DeleteRange(Table _, Bytes from, Bytes to) ->
          (to.isEmpty() ? rows.tailMap(from, true) : rows.subMap(from, true, to, false)).clear();
    }
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
