// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import io.cairn.internal.Scale;
import io.cairn.kernel.state.FlushedEngine;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Reads watch events on a dedicated lane. A stream uses this class for events that are not in
 * memory, and for reads that would take too long on its own thread.
 *
 * <p>Each stream has at most one read in progress or waiting to be consumed. A stream requests the
 * next read when its client can take more, or one read earlier ({@link #mayReadAhead}), and joins
 * the end of the queue each time. So all streams get equal turns, regardless of their backlog.
 * Watchers that want the same events share the reads ({@link SharedBatches}).
 *
 * <p>Each read produces a batch, which stays in memory until its stream consumes it. When the
 * batches exceed the memory limit, the lane waits for the streams to consume them. After {@link
 * #TAKEN_WITHIN_NANOS} the lane evicts the oldest batches, whose clients have probably stopped
 * reading. Evicted batches are read again when their streams ask for them. The wait matters when
 * there are many streams: without it, each batch would be evicted before it could be consumed.
 */
@ThreadSafe
final class CatchUp {
  /**
   * The maximum number of records that the lane reads for one stream before it serves the next
   * stream.
   */
  static final int RECORDS_PER_TURN = 1 << 16;

  /**
   * The time limit for a stream to consume its batch while other reads are waiting for memory.
   * After this time the batch may be evicted.
   */
  static final long TAKEN_WITHIN_NANOS = 100_000_000;

  /** A request to read a watcher's events in a range of revisions. */
  record Reading(Watcher watcher, long from, int fromSub, long to) {}

  private final Scheduler scheduler;
  private final Lane lane;
  private final HistoryReader historyReader;
  private final FlushedEngine flushed;
  private final BatchBuilder builder;
  private final SharedBatches shared;
  private final long bytesMax;
  private final Object lock = new Object();
  // The waiting reads, oldest first; guarded by the lock. Each stream has at most one read here,
  // but there may be thousands of streams.
  private final LinkedHashMap<Watcher, Reading> waiting = new LinkedHashMap<>();
  private final LinkedHashMap<Watcher, WatchBatch> held = new LinkedHashMap<>();
  private long heldBytes;

  /** True while a read task is scheduled on the lane, and while the lane is waiting for memory. */
  private boolean reading;

  /** The timer that ends the wait for memory; null while the lane does not wait. */
  private Scheduler.@Nullable Cancellable eviction;

  CatchUp(
      Scheduler scheduler,
      HistoryReader historyReader,
      FlushedEngine flushed,
      BatchBuilder builder,
      long bytesMax) {
    this.scheduler = scheduler;
    this.lane = scheduler.lane("watch-catch-up");
    this.historyReader = historyReader;
    this.flushed = flushed;
    this.builder = builder;
    this.shared = new SharedBatches(bytesMax / 4);
    this.bytesMax = bytesMax;
  }

  /** Queues a read. The result is delivered to the watcher's stream. */
  void read(Reading wanted) {
    synchronized (lock) {
      waiting.put(wanted.watcher(), wanted);
      if (reading) {
        return;
      }
      reading = true;
    }
    lane.execute(this::turn);
  }

  /**
   * Reads the events of a message once more; see {@link io.cairn.spi.store.WatchStream#readAgain}.
   */
  CompletionStage<List<Bytes>> readAgain(EventSpan span) {
    CompletableFuture<List<Bytes>> events = new CompletableFuture<>();
    lane.execute(() -> {
      try {
        events.complete(historyReader.again(span, builder));
      } catch (StoreException e) {
        events.completeExceptionally(e);
      } catch (StorageException.Damaged damage) {
        events.completeExceptionally(new StoreException(report(damage)));
      }
    });
    return events;
  }

  /** Called when the stream has consumed the events that were read for {@code watcher}. */
  void taken(Watcher watcher) {
    synchronized (lock) {
      dropHeld(watcher);
    }
  }

  /**
   * Cancels the reads for {@code watcher}. Otherwise a client that creates and cancels watchers
   * could keep the lane busy with unneeded reads.
   */
  void forget(Watcher watcher) {
    synchronized (lock) {
      waiting.remove(watcher);
      dropHeld(watcher);
    }
  }

  private void dropHeld(Watcher watcher) {
    WatchBatch dropped = held.remove(watcher);
    heldBytes -= dropped == null ? 0 : dropped.bytes();
    Scheduler.Cancellable pending = eviction;
    if (pending != null && !isOverBound()) {
      pending.cancel();
      eviction = null;
      lane.execute(this::turn);
    }
  }

  /**
   * Whether the unconsumed batches exceed the memory limit. A single batch is allowed regardless of
   * its size, while no other read waits.
   */
  private boolean isOverBound() {
    return heldBytes > bytesMax && held.size() + waiting.size() > 1;
  }

  /** The bytes of events that have been read but not yet consumed by their streams. */
  long heldBytes() {
    synchronized (lock) {
      return heldBytes;
    }
  }

  /**
   * Whether a stream may request a read before its client can take it. Such reads get half of the
   * memory, so that clients which stop reading leave the rest to others.
   */
  boolean mayReadAhead() {
    synchronized (lock) {
      return heldBytes + (waiting.size() + 1L) * Scale.bytes(BatchBuilder.BYTES_MAX)
          <= bytesMax / 2;
    }
  }

  private void turn() {
    Reading wanted;
    synchronized (lock) {
      if (isOverBound()) {
        eviction = scheduler.after(TAKEN_WITHIN_NANOS, lane, this::evict);
        return;
      }
      Map.Entry<Watcher, Reading> first = waiting.pollFirstEntry();
      if (first == null) {
        reading = false;
        return;
      }
      wanted = first.getValue();
    }
    Watcher watcher = wanted.watcher();
    try {
      hold(watcher, batchFor(wanted));
    } catch (StorageException.Damaged damage) {
      // Close only the stream that needs the damaged record. Its client resumes the watch, perhaps
      // on another member.
      watcher.stream.end(report(damage));
    }
    synchronized (lock) {
      reading = !waiting.isEmpty() || isOverBound();
      if (!reading) {
        return;
      }
    }
    lane.execute(this::turn);
  }

  private WatchBatch batchFor(Reading wanted) {
    Watcher watcher = wanted.watcher();
    shared.dropUnless(historyReader.compactRevision());
    WatchBatch known = shared.find(wanted, builder.bytesMax(watcher));
    if (known != null) {
      return known;
    }
    long last = shared.lastToRead(wanted);
    return shared.add(
        wanted, historyReader.anywhere(watcher, wanted.from(), wanted.fromSub(), last, builder));
  }

  private void hold(Watcher watcher, WatchBatch watchBatch) {
    synchronized (lock) {
      held.put(watcher, watchBatch);
      heldBytes += watchBatch.bytes();
    }
    if (!watcher.stream.inbox().fetched(watcher, watchBatch)) {
      taken(watcher);
    }
  }

  /**
   * Reports a damaged record instead of letting the exception escape. An uncaught exception on the
   * lane would stop this member, which could cost the cluster its majority.
   */
  private Reason report(StorageException.Damaged damage) {
    flushed.damaged(damage);
    return new Reason.Internal(damage.toString());
  }

  private void evict() {
    List<Map.Entry<Watcher, WatchBatch>> evicted = new ArrayList<>();
    synchronized (lock) {
      if (eviction == null) {
        return; // Enough memory was freed just before the timer fired.
      }
      eviction = null;
      while (isOverBound()) {
        Map.Entry<Watcher, WatchBatch> oldest = held.pollFirstEntry();
        heldBytes -= oldest.getValue().bytes();
        evicted.add(oldest);
      }
    }
    for (Map.Entry<Watcher, WatchBatch> oldest : evicted) {
      oldest.getKey().stream.inbox().evicted(oldest.getKey(), oldest.getValue());
    }
    turn();
  }
}
