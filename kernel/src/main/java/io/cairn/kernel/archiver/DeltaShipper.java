// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.archiver;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.kernel.archive.Item;
import io.cairn.kernel.archive.Point;
import io.cairn.kernel.archive.Segment;
import io.cairn.kernel.archive.SegmentWriter;
import io.cairn.kernel.state.ChangeJournal;
import io.cairn.kernel.state.State;
import io.cairn.kernel.state.StoredNumbers;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scale;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Uploads deltas, twice a second while there are new entries.
 *
 * <table>
 *   <caption>How the kind of the next delta is chosen. The head is the newest archived
 * delta.</caption>
 *   <tr><th>the member still has</th><th>kind</th></tr>
 *   <tr><td>the records and the journal since the head</td><td>changes</td></tr>
 *   <tr><td>the records only, as after a crash</td><td>jump</td></tr>
 *   <tr><td>neither, or there is no head</td><td>start, followed by a base</td></tr>
 * </table>
 */
@OnLane("archive")
final class DeltaShipper {
  private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final int CHANGES_MAX = 10_000;

  private final ArchiveSources sources;
  private final SegmentWriter out;
  private final RecordFeed records;
  private final Worker worker;
  private final ArchiveStatus status;
  private final Runnable wakeBases;

  private @Nullable Segment head;

  /**
   * A running total of what the uploaded deltas would cost to restore, in bytes. When the total
   * reaches a threshold, it is reset, and the archiver checks whether a new base backup is needed.
   */
  private long cost = BaseKeeper.costBetweenSurveys();

  /**
   * Creates a shipper that resumes after {@code head}, the newest archived delta.
   *
   * @param wakeBases is called when a new base may be needed
   */
  DeltaShipper(
      ArchiveSources sources,
      SegmentWriter out,
      RecordFeed records,
      Worker worker,
      ArchiveStatus status,
      Runnable wakeBases,
      @Nullable Segment head) {
    this.sources = sources;
    this.out = out;
    this.records = records;
    this.worker = worker;
    this.status = status;
    this.wakeBases = wakeBases;
    this.head = head;
  }

  /** Uploads one delta if there are new entries, and schedules the next upload. */
  void round() throws IOException {
    long begunNanos = sources.context().time().nanos();
    long begunMillis = sources.wallMillis();
    long applied = sources.state().appliedIndex();
    boolean advanced = shipNext();
    Segment newest = Objects.requireNonNull(head);
    boolean caughtUp = newest.to().index() >= applied;
    status.shipped(newest.to(), caughtUp ? begunMillis : newest.millis());
    worker.succeeded();
    if (cost >= BaseKeeper.costBetweenSurveys()) {
      cost = 0;
      wakeBases.run();
    }
    long elapsed = sources.context().time().nanos() - begunNanos;
    worker.after(advanced && !caughtUp ? 0 : Math.max(0, INTERVAL_NANOS - elapsed), this::round);
  }

  /** Uploads deltas up to the current state. */
  void catchUp() throws IOException {
    long applied = sources.state().appliedIndex();
    boolean advanced = true;
    while (advanced && (head == null || head.to().index() < applied)) {
      advanced = shipNext();
    }
  }

  /** Tries to upload the next delta, and returns whether one was uploaded. */
  private boolean shipNext() throws IOException {
    Segment last = head;
    Segment next = last == null ? start() : after(last);
    if (next == null) {
      return false;
    }
    head = next;
    records.resumeAfter(next.to().revision());
    status.uploaded(next);
    cost +=
        next.kind() == Segment.Kind.START
            ? BaseKeeper.costBetweenSurveys()
            : BaseKeeper.costOf(next);
    boolean skipped =
        last != null
            && next.kind() != Segment.Kind.CHANGES
            && next.to().revision() > last.to().revision() + 1;
    if (last != null && skipped) {
      status.gap();
      sources
          .context()
          .log()
          .warn(
              "the archive has a gap, because some revisions were compacted before this member"
                  + " could upload them",
              field("after-revision", last.to().revision()),
              field("before-revision", next.to().revision()));
    }
    return true;
  }

  private @Nullable Segment after(Segment last) throws IOException {
    records.resumeAfter(last.to().revision());
    long applied = sources.state().appliedIndex();
    if (applied <= last.to().index()) {
      return null;
    }
    out.begin(sources.wallMillis());
    out.add(new Item.Previous(last.name()));
    Optional<List<ChangeJournal.Change>> changes =
        sources.journal().findAfter(last.to().index(), Scale.count(CHANGES_MAX));
    return changes.isPresent() ? changes(last, changes.get()) : jump(last);
  }

  private @Nullable Segment changes(Segment last, List<ChangeJournal.Change> changes)
      throws IOException {
    long published = sources.state().appliedIndex();
    Item.Reached reached = null;
    for (ChangeJournal.Change change : changes) {
      if (change.index() > published || (reached != null && out.isLarge())) {
        break;
      }
      RecordFeed.Outcome outcome = records.copyUpTo(change.revision(), out);
      if (outcome != RecordFeed.Outcome.COPIED) {
        return abandon(outcome);
      }
      for (Mutation row : change.rows()) {
        add(new Item.RowChange(row));
      }
      reached =
          new Item.Reached(
              new Point(change.index(), change.revision()),
              Math.max(change.millis(), last.millis()),
              change.compactRevision());
      out.add(reached);
    }
    return reached == null
        ? null
        : out.finish(Segment.Kind.CHANGES, last.to(), reached.point(), reached.millis());
  }

  /**
   * Uploads a delta of kind JUMP. It contains a full copy of the leases and users, plus the new key
   * records up to the engine's applied index.
   */
  private @Nullable Segment jump(Segment last) throws IOException {
    long millis = Math.max(sources.wallMillis(), last.millis());
    StoredNumbers stored;
    try (StorageView view = sources.flushed().engine().view()) {
      stored = StoredNumbers.of(view);
      if (stored.appliedIndex() <= last.to().index()) {
        return null;
      }
      for (Table table : ChangeJournal.TABLES) {
        add(new Item.RowChange(new Mutation.DeleteRange(table, Bytes.EMPTY, Bytes.EMPTY)));
        try (Cursor rows = view.scan(table, Bytes.EMPTY, Bytes.EMPTY)) {
          while (rows.next()) {
            add(new Item.RowChange(new Mutation.Put(table, rows.key(), rows.value())));
          }
        }
      }
    }
    RecordFeed.Outcome outcome = records.copyUpTo(stored.revision(), out);
    if (outcome != RecordFeed.Outcome.COPIED) {
      return abandon(outcome);
    }
    Point point = new Point(stored.appliedIndex(), stored.revision());
    out.add(new Item.Reached(point, millis, stored.compactRevision()));
    return out.finish(Segment.Kind.JUMP, last.to(), point, millis);
  }

  private @Nullable Segment abandon(RecordFeed.Outcome outcome) throws IOException {
    return outcome == RecordFeed.Outcome.FREED ? start() : null;
  }

  private Segment start() throws IOException {
    State state = sources.state();
    Point point = new Point(state.appliedIndex(), state.revision());
    long millis = Math.max(sources.wallMillis(), head == null ? 0 : head.millis());
    out.begin(millis);
    out.add(new Item.Reached(point, millis, state.compactRevision()));
    return out.finish(Segment.Kind.START, point, point, millis);
  }

  private void add(Item item) throws IOException {
    if (out.isFull()) {
      out.uploadPart();
    }
    out.add(item);
  }
}
