// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.log;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.consensusraft.core.Configuration;
import io.cairn.consensusraft.core.CoreObserver;
import io.cairn.consensusraft.core.Effects.Page;
import io.cairn.consensusraft.core.Effects.Persist;
import io.cairn.consensusraft.core.Entry;
import io.cairn.consensusraft.core.Input;
import io.cairn.consensusraft.inbox.RaftRequests;
import io.cairn.consensusraft.wal.PendingSync;
import io.cairn.consensusraft.wal.Wal;
import io.cairn.internal.Scale;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.environment.TimeSource;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Performs the I/O on the log. An I/O error terminates the process. Continuing would be unsafe,
 * because the member cannot tell how much of the log is durable. Even a retried sync may report
 * success without writing anything.
 */
@OnLane("log")
public final class LogWork {
  /**
   * The maximum number of bytes per sync. Larger syncs would delay a follower's acknowledgements.
   * That delay would stall the leader, which stops sending when too much data is unacknowledged.
   */
  private static final long SYNC_BYTES = 8 << 20;

  private static final long SLOW_SYNC_NANOS = 1_000_000_000;

  private final Wal wal;
  private final EventLog events;
  private final ProcessExit exit;
  private final @Nullable CoreObserver observer;
  private final TimeSource time;
  private final RaftMetrics metrics;
  private final RecentOrigins origins = new RecentOrigins();

  // The raft lane fills this queue, and the log lane empties it. Queued writes share one sync. The
  // queue is bounded, because the core limits the bytes in flight, both for proposals and for
  // followers.
  private final ConcurrentLinkedQueue<Persist> queue = new ConcurrentLinkedQueue<>();

  /**
   * The syncs that {@link #beginSync} has started, keyed by the token of the last write that each
   * covers. A sync is removed when its completion is reported to the log.
   */
  private final TreeMap<Long, PendingSync> unconfirmed = new TreeMap<>();

  /**
   * appendedToken identifies the last write appended to the log. coveredToken identifies the last
   * write for which a sync has started.
   */
  private long appendedToken;

  private long coveredToken;

  // Written by the log lane, read by the raft lane.
  private volatile long lastSyncNanos;

  public LogWork(
      Wal wal,
      EventLog events,
      ProcessExit exit,
      @Nullable CoreObserver observer,
      TimeSource time,
      RaftMetrics metrics) {
    this.wal = wal;
    this.events = events;
    this.exit = exit;
    this.observer = observer;
    this.time = time;
    this.metrics = metrics;
  }

  /**
   * Queues a log write. The raft lane calls this method and then schedules {@link #persist} on the
   * log lane.
   */
  @OnLane("raft")
  public void enqueue(Persist persist) {
    queue.add(persist);
  }

  /**
   * Makes queued writes durable. Returns null if earlier calls have emptied the queue. One call
   * syncs a limited number of bytes, so it may leave writes in the queue. Those writes are not
   * forgotten, because this method is called once for every queued write.
   */
  public @Nullable Input persist() {
    long begun = time.nanos();
    try {
      append(Scale.bytes(SYNC_BYTES));
      if (appendedToken == coveredToken) {
        return null;
      }
      coveredToken = appendedToken;
      wal.write();
      long written = time.nanos();
      wal.sync();
      metrics.logWrites.record(written - begun);
      lastSyncNanos = synced(coveredToken, written);
    } catch (IOException e) {
      throw cannotWrite(e);
    }
    return new Input.Persisted(coveredToken);
  }

  /**
   * Writes all queued persist requests, and returns a task that syncs them to disk. The caller must
   * run the task on the sync lane that {@code slot} identifies.
   *
   * @param durableToken the token of the latest durable write, as far as the raft lane knows
   */
  Supplier<RaftRequests.Synced> beginSync(int slot, long durableToken) {
    Map<Long, PendingSync> completed = unconfirmed.headMap(durableToken, true);
    completed.values().forEach(wal::synced);
    completed.clear();
    long begun = time.nanos();
    PendingSync sync;
    try {
      append(Long.MAX_VALUE);
      if (appendedToken == coveredToken) {
        return () -> new RaftRequests.Synced(slot, 0, 0);
      }
      sync = wal.beginSync(slot);
    } catch (IOException e) {
      throw cannotWrite(e);
    }
    long token = appendedToken;
    coveredToken = token;
    unconfirmed.put(token, sync);
    metrics.logWrites.record(time.nanos() - begun);
    return () -> {
      long started = time.nanos();
      try {
        sync.run();
      } catch (IOException e) {
        throw cannotWrite(e);
      }
      return new RaftRequests.Synced(slot, token, synced(token, started));
    };
  }

  /**
   * Appends the queued writes to the log. All other work on the log calls this method first, so
   * that operations stay in order.
   */
  private void append(long bytesMax) throws IOException {
    long bytes = 0;
    while (bytes < bytesMax && !queue.isEmpty()) {
      Persist persist = queue.remove();
      wal.append(persist);
      origins.note(persist.entries());
      appendedToken = persist.token();
      for (Entry entry : persist.entries()) {
        bytes += entry.weight();
      }
    }
  }

  /** Reports a completed sync, and returns its duration. */
  @OnLane("any")
  private long synced(long token, long begunNanos) {
    long nanos = time.nanos() - begunNanos;
    metrics.logSyncs.record(nanos);
    if (nanos > SLOW_SYNC_NANOS) {
      // Runbooks for etcd search for this message.
      events.warn(
          "slow fdatasync",
          field("took", Math.round(nanos / 1e6) / 1e3 + "s"),
          field("expected-duration", "1s"));
    }
    if (observer != null) {
      observer.synced(token);
    }
    return nanos;
  }

  private RuntimeException cannotWrite(IOException cause) {
    throw exit.fail("cannot write the log; its content is unknown, so the member stops", cause);
  }

  /** Returns the duration of the latest sync that {@link #persist} performed. */
  @OnLane("any")
  long lastSyncNanos() {
    return lastSyncNanos;
  }

  /** Appends any queued writes, and then records that the whole log is durable. */
  public @Nullable Input seal(long commit) {
    try {
      append(Long.MAX_VALUE);
      wal.seal(commit);
    } catch (IOException e) {
      throw exit.fail("cannot seal the log; its content is unknown, so the member stops", e);
    }
    return null;
  }

  /**
   * The limits for one log compaction.
   *
   * @param may the index up to which entries may be removed
   * @param should the preferred index to compact up to; followers may still need later entries
   * @param bytesMax the size limit; a larger log is compacted even if followers need its entries
   */
  record Cut(long may, long should, long bytesMax) {}

  /**
   * Removes the log segments that are no longer needed. Entries that followers may need are kept,
   * up to a size limit.
   */
  @Nullable Input cut(Cut wanted, Configuration membership) {
    try {
      append(Long.MAX_VALUE);
      long before = wal.cutIndex();
      long bound = Math.max(wanted.should, wal.endBefore(wanted.bytesMax));
      long cut = wal.cut(Math.min(wanted.may, bound), membership);
      if (cut == before) {
        return null;
      }
      wal.sync();
      events.info(
          "compacted the log", field("up-to-index", cut), field("asked-for", wanted.should));
      return new Input.LogCut(cut);
    } catch (IOException e) {
      throw exit.fail("cannot compact the log; its content is unknown, so the member stops", e);
    }
  }

  /**
   * Reads entries from the log, either to send them to a slow follower or to apply them locally.
   * The result is empty if the entries have since been compacted or truncated.
   */
  public Input page(Page page) {
    long previous = page.from() - 1;
    try {
      append(Long.MAX_VALUE);
      if (previous < wal.cutIndex() || page.from() > wal.lastIndex()) {
        return new Input.Paged(page.to(), previous, 0, List.of());
      }
      List<Entry> entries = origins.restore(wal.read(page.from(), page.bytesMax()));
      return new Input.Paged(page.to(), previous, wal.termAt(previous), entries);
    } catch (IOException e) {
      throw exit.fail("cannot read entries from the log", e);
    }
  }

  /** The bytes written to the log. */
  @OnLane("any")
  public long writtenBytes() {
    return wal.writtenBytes();
  }

  public @Nullable Input close() {
    try {
      wal.close();
    } catch (IOException e) {
      events.warn("cannot close the log", field("error", String.valueOf(e)));
    }
    return null;
  }
}
