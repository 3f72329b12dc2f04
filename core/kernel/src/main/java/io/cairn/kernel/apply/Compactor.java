// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.apply;

import io.cairn.internal.Scale;
import io.cairn.kernel.index.IndexCompaction;
import io.cairn.kernel.state.EngineFlusher;
import io.cairn.kernel.state.RevisionPins;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.metrics.MetricSink;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the records that compaction has made unreadable, in small steps (pieces) between batches
 * of entries.
 *
 * <p>A piece blocks the apply lane for a fraction of a millisecond. On an idle member there is no
 * pause between pieces. While writes arrive, compaction is throttled to 125% of the write rate. A
 * higher rate would slow writes, because freeing a record in the engine costs about a tenth as much
 * as a whole put. The throttled rate suffices even if every write is followed by a compaction.
 * While a client waits for a physical compaction, records are freed at least as fast as in etcd,
 * and retained records are skipped quickly. When the engine falls behind, compaction waits for it.
 *
 * <p>If the compact revision is raised during a pass over the index, the new value is used only by
 * the next pass; otherwise frequent compactions would keep any pass from reaching the end. Records
 * that are pinned by a response in progress are left for a later pass ({@link RevisionPins}). A
 * pass that frees records is soon followed by a durability barrier. The barrier lets the engine
 * release the space even if no more writes arrive. Each member compacts at its own pace. Its
 * progress never affects the result of applying an entry. A member that was stopped during a pass
 * starts the compaction again after its restart.
 */
@ThreadSafe
public final class Compactor {
  /** The number of records that one compaction step visits. */
  private static final int PIECE = 1000;

  private static final long PAUSE_NANOS = 2_000_000;

  /**
   * After each pause, the rate limit ({@link #allowance}) lets compaction free at least this many
   * more records, even if there were no writes. The resulting minimum rate is 25 000 records per
   * second.
   */
  private static final long FREED_PER_PAUSE_MIN = 50;

  /**
   * The value used instead of {@link #FREED_PER_PAUSE_MIN} while a client waits for the compaction.
   * It corresponds to 100 000 records per second, etcd's default rate.
   */
  private static final long FREED_PER_PAUSE_MIN_AWAITED = 200;

  /**
   * While a client waits for the compaction, up to this many steps may run without a pause. The
   * rate limit still applies.
   */
  private static final int PIECES_PER_TURN_AWAITED = 8;

  /**
   * A member counts as idle after this many consecutive compaction pauses without a write. These
   * pauses add up to 100 ms.
   */
  private static final int QUIET_PAUSES = 50;

  /** Compaction pauses when this many changes are waiting to be written to the engine. */
  private static final long QUEUED_MAX = 50_000;

  /**
   * How long compaction pauses when all remaining records are pinned. Responses in progress pin the
   * records that they need.
   */
  private static final long PINNED_PAUSE_NANOS = 100_000_000;

  private record Waiter(long compactRevision, CompletableFuture<Void> done) {}

  private final Scheduler scheduler;
  private final Lane lane;
  private final EngineFlusher flush;
  private final RevisionPins pins;

  // Guarded by this.
  private final List<Waiter> waiters = new ArrayList<>();
  private long compactRevision;

  private long compacted;
  private boolean running;
  private boolean stopped;
  private int restarts;

  // Owned by the compaction lane.
  private @Nullable ReplicatedState machine;
  private @Nullable IndexCompaction compaction;
  private long revisionSeen;
  private int quietPauses;

  /**
   * The number of records that the rate limit allows to be freed now. If a compaction step frees
   * more, the value becomes negative, and compaction pauses until the value is positive again.
   */
  private long allowance;

  private int restartsSeen;

  /** The time at which the current pass over the index began. */
  private long begunNanos;

  private final CompactionMetrics metrics;

  /**
   * Creates the compactor.
   *
   * @param compacted the revision below which compacted records have already been freed, or -1 if
   *     the store was never compacted
   */
  public Compactor(
      Scheduler scheduler,
      EngineFlusher flush,
      RevisionPins pins,
      TimeSource time,
      EventLog log,
      long compacted) {
    this.metrics = new CompactionMetrics(time, log);
    this.scheduler = scheduler;
    this.lane = scheduler.lane("compaction");
    this.flush = flush;
    this.pins = pins;
    this.compactRevision = compacted;
    this.compacted = compacted;
  }

  /**
   * Starts to compact {@code machine}, beginning with any compaction that was unfinished when the
   * member last stopped.
   */
  public void start(ReplicatedState machine, long recoveredFloor) {
    lane.execute(() -> this.machine = machine);
    raise(recoveredFloor);
  }

  /** Called when the compact revision has been raised. */
  void raise(long to) {
    synchronized (this) {
      if (to <= compactRevision) {
        return;
      }
      compactRevision = to;
      if (running) {
        return;
      }
      running = true;
    }
    lane.execute(this::piece);
  }

  /**
   * Restarts compaction on a newly installed snapshot.
   *
   * @param compactedThere the revision up to which the snapshot's records have been freed, -1 for
   *     none
   * @param floorThere the snapshot's compact revision
   */
  void restart(long compactedThere, long floorThere) {
    List<Waiter> ready = new ArrayList<>();
    synchronized (this) {
      restarts++;
      compacted = compactedThere;
      compactRevision = floorThere;
      waiters.removeIf(waiter -> waiter.compactRevision() <= compactedThere && ready.add(waiter));
      if (!running && compacted < compactRevision && !stopped) {
        running = true;
        lane.execute(this::piece);
      }
    }
    ready.forEach(waiter -> waiter.done().complete(null));
  }

  /**
   * Returns a future that completes when all compacted records below {@code revision} have been
   * freed and deleted from the engine.
   */
  public CompletableFuture<Void> whenCompacted(long revision) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    synchronized (this) {
      if (compacted < revision && !stopped) {
        waiters.add(new Waiter(revision, done));
        return done;
      }
    }
    done.complete(null);
    return done;
  }

  /**
   * Returns a future that completes when all compactions applied so far have freed their records.
   */
  public CompletableFuture<Void> whenIdle() {
    long target;
    synchronized (this) {
      target = compactRevision;
    }
    return whenCompacted(target);
  }

  /** Reports the metrics. */
  public void collect(MetricSink sink) {
    metrics.collect(sink);
  }

  /** Stops freeing records, and completes the futures of waiting clients. */
  public void stop() {
    List<Waiter> left;
    synchronized (this) {
      stopped = true;
      left = List.copyOf(waiters);
      waiters.clear();
    }
    left.forEach(waiter -> waiter.done().complete(null));
  }

  private void piece() {
    long raisedTo;
    long compactedTo;
    boolean awaited;
    synchronized (this) {
      // Check again whether there is work to do. A snapshot may have been installed in the
      // meantime, and it may already be fully compacted.
      running = compacted < compactRevision;
      if (stopped || !running) {
        return;
      }
      raisedTo = compactRevision;
      compactedTo = compacted;
      awaited = !waiters.isEmpty();
      restartsSeen = restarts;
    }
    ReplicatedState state = machine;
    if (state == null) {
      throw new IllegalStateException("a compaction was requested before the compactor started");
    }
    boolean idle = isIdle(state, awaited ? FREED_PER_PAUSE_MIN_AWAITED : FREED_PER_PAUSE_MIN);
    if (!idle && allowance <= 0) {
      pauseThenPiece();
      return;
    }
    IndexCompaction current = compaction;
    if (current == null || !state.isTrimming(current)) {
      long target = pins.freeable(raisedTo, awaited);
      if (target <= compactedTo) {
        var _ = scheduler.after(PINNED_PAUSE_NANOS, lane, this::piece);
        return;
      }
      current = state.beginTrim(target);
      begunNanos = metrics.begun();
      compaction = current;
    }
    int piecesLeft = awaited && !idle ? PIECES_PER_TURN_AWAITED : 1;
    boolean more;
    do {
      long before = current.dropped();
      long pieceBegunNanos = metrics.begun();
      more = state.trim(current, Scale.count(PIECE));
      metrics.paused(pieceBegunNanos);
      allowance -= current.dropped() - before;
      piecesLeft--;
    } while (more && allowance > 0 && piecesLeft > 0 && state.isTrimming(current));
    if (!more) {
      compaction = null;
      metrics.ended(begunNanos, current.compactRevision(), current.dropped());
      IndexCompaction done = current;
      int begun = restartsSeen;
      var _ = flush.flush().thenRun(() -> lane.execute(() -> finished(done, begun)));
    } else if (flush.queuedOperations() > QUEUED_MAX) {
      var _ = flush.flush().thenRun(() -> lane.execute(this::piece));
    } else if (idle) {
      lane.execute(this::piece);
    } else {
      pauseThenPiece();
    }
  }

  /**
   * Returns whether the member is idle, which means that no write has arrived for several
   * compaction pauses. One pause is not enough, because the writers may just be waiting for a CPU.
   * If the member is busy, this method also increases {@link #allowance}.
   */
  private boolean isIdle(ReplicatedState state, long freedMin) {
    long revision = state.revision();
    long written = Math.max(0, revision - revisionSeen);
    revisionSeen = revision;
    quietPauses = written > 0 ? 0 : quietPauses + 1;
    boolean idle = quietPauses > QUIET_PAUSES;
    allowance =
        idle ? 0 : Math.min(Scale.count(PIECE), allowance + Math.max(freedMin, written * 5 / 4));
    return idle;
  }

  private void pauseThenPiece() {
    var _ = scheduler.after(PAUSE_NANOS, lane, this::piece);
  }

  private void finished(IndexCompaction done, int begun) {
    long target = done.compactRevision();
    List<Waiter> ready = new ArrayList<>();
    synchronized (this) {
      if (begun != restarts) {
        // A snapshot was installed during this pass, so the pass compacted an obsolete state. Start
        // again.
        lane.execute(this::piece);
        return;
      }
      compacted = target;
      waiters.removeIf(waiter -> waiter.compactRevision() <= target && ready.add(waiter));
      running = compactRevision > target && !stopped;
      if (running) {
        lane.execute(this::piece);
      }
    }
    if (done.dropped() > 0) {
      flush.scheduleBarrier();
    }
    ready.forEach(waiter -> waiter.done().complete(null));
  }
}
