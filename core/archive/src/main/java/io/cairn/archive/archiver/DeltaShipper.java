// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.archive.format.Item;
import io.cairn.archive.format.Point;
import io.cairn.archive.format.Segment;
import io.cairn.archive.format.SegmentWriter;
import io.cairn.archive.format.Timeline;
import io.cairn.internal.Scale;
import io.cairn.kernel.ArchiveSources;
import io.cairn.kernel.state.ChangeJournal;
import io.cairn.kernel.state.State;
import io.cairn.kernel.state.StoredNumbers;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Uploads deltas, once per upload interval while there are new entries.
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
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long HEAD_CHECK_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final int CHANGES_MAX = 10_000;

  /** Receives the shipper's progress on its lane. */
  interface Listener {
    /** Reports the newest delta. */
    void reached(Segment head, boolean mayNeedBase);

    /**
     * Reports that the archive ends elsewhere than the shipper has left it. The shipper has
     * stopped.
     */
    void lostHead();
  }

  private final ArchiveSources sources;
  private final Timeline timeline;
  private final long intervalNanos;
  private final SegmentWriter out;
  private final RecordFeed records;
  private final Worker worker;
  private final ArchiveStatus status;
  private final Listener listener;

  private long dueNanos;

  // The time and the number of failures at which a listing last showed the head.
  private long checkedNanos;
  private long checkedFailures;

  private @Nullable Segment head;

  /**
   * A running total of what the uploaded deltas would cost to restore, in bytes. When the total
   * reaches a threshold, it is reset, and the archiver checks whether a new base backup is needed.
   */
  private long cost = BaseKeeper.costBetweenSurveys();

  /** Creates a shipper that resumes after {@code head}, the newest archived delta. */
  DeltaShipper(
      ArchiveSources sources,
      ArchiveOptions options,
      Timeline timeline,
      Rng rng,
      RecordFeed records,
      Worker worker,
      ArchiveStatus status,
      Listener listener,
      @Nullable Segment head) {
    this.sources = sources;
    this.timeline = timeline;
    this.intervalNanos = TimeUnit.MILLISECONDS.toNanos(options.policy().intervalMillis());
    this.out = new SegmentWriter(timeline, options.objectBytes(), rng);
    this.records = records;
    this.worker = worker;
    this.status = status;
    this.listener = listener;
    this.head = head;
    this.dueNanos = sources.nanos();
    this.checkedNanos = dueNanos;
    this.checkedFailures = status.failureCount();
  }

  /** Uploads one delta if one is due, and schedules the next round. */
  void round() throws IOException {
    long begunNanos = sources.nanos();
    if (begunNanos - dueNanos >= 0 || isUrgent()) {
      if (!holdsHead()) {
        listener.lostHead();
        return;
      }
      dueNanos = begunNanos + shipAndReport();
    }
    worker.after(Math.clamp(dueNanos - sources.nanos(), 0, POLL_NANOS), this::round);
  }

  /** Uploads deltas up to the current state. */
  void catchUp() throws IOException {
    long applied = sources.state().appliedIndex();
    boolean advanced = holdsHead();
    while (advanced && (head == null || head.to().index() < applied)) {
      advanced = shipNext();
    }
  }

  /** Whether waiting for the interval could cause a gap. */
  private boolean isUrgent() {
    return head != null
        && (sources.state().compactRevision() > head.to().revision()
            || sources.journal().isCrowdedAfter(head.to().index()));
  }

  /**
   * Whether the archive still ends at the head. It does not if a failed upload was stored after
   * all, if a volume was mounted or unmounted, or if a copy of the cluster has written to the
   * timeline.
   */
  private boolean holdsHead() throws IOException {
    Segment last = head;
    long failures = status.failureCount();
    boolean hasNews = last == null || sources.state().appliedIndex() > last.to().index();
    if (failures == checkedFailures
        && (!hasNews || sources.nanos() - checkedNanos < HEAD_CHECK_NANOS)) {
      return true;
    }
    List<Segment> listed =
        timeline.listDeltas(last == null ? 0 : last.to().index(), Segment.MERGED_MAX);
    if (last != null && listed.isEmpty()) {
      status.failed(
          ArchiveStatus.Activity.DELTA,
          new IOException("the newest delta has disappeared: " + timeline.path(last.name())));
    }
    checkedFailures = failures;
    checkedNanos = sources.nanos();
    return last == null
        ? listed.isEmpty()
        : !listed.isEmpty() && listed.getLast().to().equals(last.to());
  }

  /** Uploads one delta if there are new entries, and returns the time until the next is due. */
  private long shipAndReport() throws IOException {
    long begunMillis = sources.wallMillis();
    long applied = sources.state().appliedIndex();
    boolean advanced = shipNext();
    Segment newest = Objects.requireNonNull(head);
    boolean caughtUp = newest.to().index() >= applied;
    status.shipped(newest.to(), caughtUp ? begunMillis : newest.millis());
    worker.succeeded();
    boolean mayNeedBase = cost >= BaseKeeper.costBetweenSurveys();
    cost = mayNeedBase ? 0 : cost;
    listener.reached(newest, mayNeedBase);
    if (!advanced) {
      return Math.min(intervalNanos, POLL_NANOS);
    }
    return caughtUp ? intervalNanos : 0;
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
          .log()
          .warn(
              "the archive has a gap, because this member has restarted, or could not upload some"
                  + " revisions in time",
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
      long millis =
          reached == null
              ? timeOf(change, last.to(), last.millis())
              : timeOf(change, reached.point(), reached.millis());
      reached =
          new Item.Reached(
              new Point(change.index(), change.revision()), millis, change.compactRevision());
      out.add(reached);
    }
    return reached == null
        ? null
        : out.finish(Segment.Kind.CHANGES, last.to(), reached.point(), reached.millis());
  }

  /**
   * Returns the time to archive for {@code change}, and notes in the delta if that time is
   * uncertain.
   */
  private long timeOf(ChangeJournal.Change change, Point before, long beforeMillis)
      throws IOException {
    ChangeJournal.Stamp stamp = change.stamp();
    if (stamp.timing() == ChangeJournal.Timing.PROMPT) {
      return ordered(change.index(), stamp.millis(), beforeMillis);
    }
    if (stamp.timing() == ChangeJournal.Timing.LATE
        && change.revision() == before.revision()
        && change.rows().isEmpty()) {
      // Keys, leases and users are unchanged, as after an election, so the earlier time still
      // holds.
      return beforeMillis;
    }
    out.add(new Item.LastedUntil(stamp.earliestMillis()));
    return ordered(change.index(), stamp.millis(), Math.max(beforeMillis, stamp.earliestMillis()));
  }

  /**
   * Returns the time to archive for a point. Times ascend, except where a marker tells readers
   * otherwise.
   */
  private long ordered(long index, long millis, long beforeMillis) throws IOException {
    if (millis >= beforeMillis - ChangeJournal.SKEW_MILLIS_MAX) {
      return Math.max(millis, beforeMillis);
    }
    timeline.markRewind(index);
    sources
        .log()
        .warn(
            "the archive has later times than this member's clock; a restore refuses times that"
                + " occur twice. Check the clocks of all members",
            field("archived-time", Instant.ofEpochMilli(beforeMillis)),
            field("time", Instant.ofEpochMilli(millis)));
    return millis;
  }

  /**
   * Uploads a delta of kind JUMP. It contains a full copy of the leases and users, plus the new key
   * records up to the engine's applied index.
   */
  private @Nullable Segment jump(Segment last) throws IOException {
    long now = sources.wallMillis();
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
    long millis = ordered(point.index(), now, last.millis());
    out.add(new Item.Reached(point, millis, stored.compactRevision()));
    return out.finish(Segment.Kind.JUMP, last.to(), point, millis);
  }

  private @Nullable Segment abandon(RecordFeed.Outcome outcome) throws IOException {
    return outcome == RecordFeed.Outcome.FREED ? start() : null;
  }

  private Segment start() throws IOException {
    State state = sources.state();
    Point point = new Point(state.appliedIndex(), state.revision());
    long millis = ordered(point.index(), sources.wallMillis(), head == null ? 0 : head.millis());
    out.begin(millis);
    out.add(new Item.Reached(point, millis, state.compactRevision()));
    Segment start = out.finish(Segment.Kind.START, point, point, millis);
    timeline.requireListed(start);
    return start;
  }

  private void add(Item item) throws IOException {
    if (out.isFull()) {
      out.uploadPart();
    }
    out.add(item);
  }
}
