// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import io.cairn.kernel.records.EventRuns;
import io.cairn.kernel.records.RecentCursor;
import io.cairn.kernel.records.RecentView;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.state.CachedRecords;
import io.cairn.kernel.state.FlushedEngine;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.kernel.watch.BatchBuilder.Step;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Searches published history for the events of one watcher. The stream's own thread searches only
 * memory. The catch-up lane searches both memory and the engine.
 */
@ThreadSafe
final class HistoryReader {
  private final StatePublisher statePublisher;
  private final FlushedEngine flushed;
  private final CachedRecords cached;
  private final RetainedHistory retained;

  // Only the catch-up lane uses this.
  private final IndexSearches searches;

  HistoryReader(
      StatePublisher statePublisher,
      FlushedEngine flushed,
      CachedRecords cached,
      RetainedHistory retained,
      IndexSearches searches) {
    this.retained = retained;
    this.statePublisher = statePublisher;
    this.flushed = flushed;
    this.cached = cached;
    this.searches = searches;
  }

  /** The oldest revision that can be watched. */
  long compactRevision() {
    return statePublisher.state().compactRevision();
  }

  /**
   * Searches for events from the watcher's next revision up to {@code to}, and stops early if the
   * response is full. Does not block.
   *
   * @return null if the catch-up lane has to read some of the revisions
   */
  @Nullable WatchBatch inMemory(Watcher watcher, long to, BatchBuilder builder) {
    long from = watcher.next;
    if (from > to) {
      return WatchBatch.nothing(from);
    }
    RecentView view = statePublisher.state().recent();
    if (watcher.nextSub == 0 && watcher.takesUnfilteredEvents()) {
      WatchBatch watchBatch =
          unfiltered(view, from, to, builder.bytesMax(watcher), watcher.fragment);
      if (watchBatch != null) {
        return watchBatch;
      }
    }
    RecentCursor cursor = view.from(from);
    if (cursor == null) {
      return null;
    }
    builder.begin(watcher, from, watcher.nextSub);
    return fill(new RecentEvents(cursor), to, builder);
  }

  /**
   * Reads the watcher's events in the given revisions from memory. The list must not be empty, and
   * each revision is known to have such events. Does not block.
   *
   * @return null if the catch-up lane has to read some of the revisions
   */
  @Nullable WatchBatch inMemory(Watcher watcher, long[] revisions, BatchBuilder builder) {
    RecentView view = statePublisher.state().recent();
    builder.begin(watcher, revisions[0], watcher.nextSub);
    @Nullable RecentEvents events = null;
    for (long revision : revisions) {
      // Reading a revision leaves the cursor on the following revision. Open a new cursor only if a
      // different revision is needed.
      if (events == null || !events.isOn() || events.main() != revision) {
        // The first revision is the oldest: if it is in memory, so are the others.
        RecentCursor cursor = view.from(revision);
        if (cursor == null) {
          return null;
        }
        events = new RecentEvents(cursor);
      }
      switch (builder.add(events)) {
        case MORE -> {}
        case ENOUGH -> {
          return builder.finish();
        }
        case BLOCKED -> {
          return null;
        }
      }
    }
    return builder.finish();
  }

  /**
   * Reads the watcher's events in the revisions {@code from} to {@code to}. Stops early if the
   * response is full or the builder reaches its limit on visited records. Skips the first {@code
   * fromSub} changes of revision {@code from}, which have already been sent. May block.
   */
  WatchBatch anywhere(Watcher watcher, long from, int fromSub, long to, BatchBuilder builder) {
    builder.begin(watcher, from, fromSub);
    // Records move from the recent log to the engine, and leave the log only after the engine has
    // them. Open the log's view first and the engine's view second, so that no record is missed.
    RecentView view = statePublisher.state().recent();
    RecentCursor cursor = view.from(from);
    WatchBatch watchBatch;
    if (cursor != null) {
      watchBatch = fill(new RecentEvents(cursor), to, builder);
    } else {
      long last = Math.min(to, view.firstRevision() - 1);
      try (StoredEvents events = stored(watcher.range, from, fromSub, last)) {
        // Ask after the view is open, so that it has all records from the oldest revision on.
        if (from < retained.oldestRevision()) {
          return WatchBatch.compacted(compactRevision());
        }
        watchBatch = fill(events, last, builder);
      }
    }
    if (watchBatch == null) {
      throw new IllegalStateException("a blocking read of the history returned no result");
    }
    return watchBatch;
  }

  /**
   * Visits all events in the revisions {@code from} to {@code to}, of which none may have been
   * freed. May block.
   *
   * @return false if the visit has ended at a damaged record
   */
  boolean tryVisitAll(long from, long to, Consumer<EventCursor> visitor) {
    try {
      visit(
          KeyRange.ALL,
          from,
          0,
          to,
          event -> {
            visitor.accept(event);
            return true;
          });
      return true;
    } catch (StorageException.Damaged damage) {
      flushed.damaged(damage);
      return false;
    }
  }

  /**
   * Rereads the events that belong to a watch message. May block.
   *
   * <p>Since the first read, a compaction may have removed some of the events or their previous
   * values. This method detects a removal by comparing the total sizes of the two reads. The size
   * is a sufficient check, because records never change.
   *
   * @throws StoreException if compaction has removed something
   */
  List<Bytes> again(EventSpan span, BatchBuilder builder) {
    EventRuns runs = new EventRuns();
    if (span.noted().length == 0) {
      again(span, span.from(), span.last(), builder, runs);
    }
    for (long revision : span.noted()) {
      if (revision <= span.last()) {
        again(span, revision, revision, builder, runs);
      }
    }
    if (runs.bytes() != span.bytes()) {
      throw new StoreException(new Reason.Compacted(compactRevision()));
    }
    return runs.finish();
  }

  private void again(EventSpan span, long from, long to, BatchBuilder builder, EventRuns runs) {
    visit(
        span.watcher().range,
        from,
        from == span.from() ? span.fromSub() : 0,
        to,
        event -> {
          if (span.endsBefore(event)) {
            return false;
          }
          if (span.has(event)) {
            runs.add(builder.eventFor(span.watcher(), event));
          }
          return true;
        });
  }

  /** Visits at least the events of {@code range}, for as long as the visitor returns true. */
  private void visit(
      KeyRange range, long from, int fromSub, long to, Predicate<EventCursor> visitor) {
    long at = from;
    while (at <= to) {
      RecentView view = statePublisher.state().recent();
      RecentCursor recent = view.from(at);
      long last = recent != null ? to : Math.min(to, view.firstRevision() - 1);
      try (EventCursor events =
          recent != null
              ? new RecentEvents(recent)
              : stored(range, at, at == from ? fromSub : 0, last)) {
        for (; events.isOn() && events.main() <= last; events.advance()) {
          if (!visitor.test(events)) {
            return;
          }
        }
      }
      at = last + 1;
    }
  }

  /**
   * Opens a cursor over the stored events in the revisions {@code from} to {@code to}. Revisions
   * without events in the range may be skipped. This saves work when a watcher covers few keys and
   * has fallen far behind.
   *
   * @param fromSub how many changes of the first revision are skipped. A large revision is read in
   *     many parts, each of which begins where the previous one ended
   */
  private StoredEvents stored(KeyRange range, long from, int fromSub, long to) {
    return new StoredEvents(
        flushed.engine(),
        cached,
        statePublisher,
        retained,
        searches,
        range,
        new RevisionKey(from, fromSub, false),
        to);
  }

  private static @Nullable WatchBatch fill(EventCursor events, long to, BatchBuilder builder) {
    while (events.isOn() && events.main() <= to) {
      Step step = builder.add(events);
      switch (step) {
        case MORE -> {}
        case ENOUGH -> {
          return builder.finish();
        }
        case BLOCKED -> {
          return null;
        }
      }
    }
    return builder.finishAt(to + 1);
  }

  /**
   * Reads a range of revisions from the recent log, and returns all their events without filtering.
   * The batch ends early if the response is full. All watchers of the whole key space share these
   * events.
   *
   * @return null if the range is not completely in memory, or if it may have to be split into
   *     fragments
   */
  private static @Nullable WatchBatch unfiltered(
      RecentView view, long from, long upTo, long bytesMax, boolean mayFragment) {
    long to = Math.min(upTo, from + BatchBuilder.REVISIONS_MAX - 1);
    List<Bytes> runs = view.runs(from, to);
    if (runs == null) {
      return null;
    }
    WatchBatch watchBatch = new WatchBatch(runs, to, to + 1, 0, false, 0);
    if (watchBatch.bytes() <= bytesMax) {
      return watchBatch;
    }
    // The events do not fit into one response. Find out how many revisions fit; if none does, take
    // just the first. This case is rare, so the cost of a binary search is acceptable.
    long fits = from - 1;
    long high = to - 1;
    while (fits < high) {
      long middle = (fits + high + 1) >>> 1;
      if (sizeOf(view, from, middle) <= bytesMax) {
        fits = middle;
      } else {
        high = middle - 1;
      }
    }
    if (fits < from && mayFragment) {
      return null;
    }
    long last = Math.max(from, fits);
    List<Bytes> fewer = view.runs(from, last);
    return fewer == null ? null : new WatchBatch(fewer, last, last + 1, 0, false, 0);
  }

  private static long sizeOf(RecentView view, long from, long to) {
    List<Bytes> runs = view.runs(from, to);
    long sum = 0;
    for (Bytes run : runs == null ? List.<Bytes>of() : runs) {
      sum += run.length();
    }
    return sum;
  }
}
