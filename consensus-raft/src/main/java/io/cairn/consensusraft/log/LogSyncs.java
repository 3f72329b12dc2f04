// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.log;

import io.cairn.consensusraft.core.Effects.Persist;
import io.cairn.consensusraft.core.Input;
import io.cairn.consensusraft.inbox.RaftRequests;
import io.cairn.consensusraft.wal.Wal;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.TimeSource;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the syncs that make log writes durable. {@link SyncPolicy} decides whether syncs run
 * one at a time or overlap.
 *
 * <p>A sync covers everything that was written before it began. Syncs may therefore complete in any
 * order. Writes are identified by increasing tokens. The log is durable up to the highest token
 * that any completed sync has covered.
 */
@OnLane("raft")
public final class LogSyncs {
  private final LogWork log;
  private final LogPipeline pipeline;
  private final TimeSource time;
  private final SyncPolicy policy;
  private final BitSet busySlots = new BitSet();

  /**
   * The start time of the most recently scheduled overlapping sync. This time may be in the future.
   * The sync covers all writes that are queued before it starts.
   */
  private long beginsAt;

  // The scheduled syncs that have not taken the queue. The log lane decrements this number. The
  // clock alone cannot tell, because a timer may fire while the clock stands still.
  private final AtomicInteger scheduled = new AtomicInteger();

  /** Whether queued writes are waiting because the maximum number of syncs is already in flight. */
  private boolean waitsForSlot;

  private long durableToken;

  /** Creates an instance that initially runs one sync at a time. */
  public LogSyncs(LogWork log, LogPipeline pipeline, TimeSource time) {
    this.log = log;
    this.pipeline = pipeline;
    this.time = time;
    this.beginsAt = time.nanos();
    this.policy = new SyncPolicy(beginsAt);
  }

  /**
   * Whether several syncs may be in flight at once. If so, syncs cannot run inline on the raft
   * lane, even in a single-member cluster.
   */
  public boolean overlaps() {
    return policy.overlaps();
  }

  /** Queues a log write and schedules a sync for it. */
  public void persist(Persist persist) {
    log.enqueue(persist);
    if (policy.overlaps() && !pipeline.isInline()) {
      overlap();
    } else {
      pipeline.onLog(log::persist);
    }
  }

  private void overlap() {
    long now = time.nanos();
    if (scheduled.get() > 0 && beginsAt - now > 0) {
      return; // The scheduled sync has not taken the queue yet, so it will cover this persist.
    }
    int slot = busySlots.nextClearBit(0);
    waitsForSlot = slot == Wal.SYNCS_MAX;
    if (!waitsForSlot) {
      long delay = busySlots.isEmpty() ? 0 : Math.max(0, beginsAt + policy.gapNanos() - now);
      long known = durableToken;
      beginsAt = now + delay;
      busySlots.set(slot);
      scheduled.incrementAndGet();
      pipeline.sync(
          slot,
          delay,
          () -> {
            scheduled.decrementAndGet();
            return log.beginSync(slot, known);
          });
    }
  }

  /**
   * Called when an overlapping sync has completed. Returns the input for the core, or null if
   * everything that the sync covered was already durable.
   */
  public @Nullable Input completed(RaftRequests.Synced synced) {
    pipeline.done();
    busySlots.clear(synced.slot());
    boolean isNews = synced.token() > durableToken;
    durableToken = Math.max(durableToken, synced.token());
    if (synced.token() != 0) {
      policy.synced(true, synced.nanos(), time.nanos());
    }
    if (waitsForSlot) {
      overlap();
    }
    return isNews ? new Input.Persisted(durableToken) : null;
  }

  /**
   * Whether the result of a log task must be passed to the Raft core. Returns false for a write
   * that an overlapping sync has already reported as durable.
   */
  public boolean isNews(Input outcome) {
    if (!(outcome instanceof Input.Persisted(long token))) {
      return true;
    }
    policy.synced(false, log.lastSyncNanos(), time.nanos());
    boolean isNews = token > durableToken;
    durableToken = Math.max(durableToken, token);
    return isNews;
  }
}
