// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import io.cairn.kernel.options.SpareMemory;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scale;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.Bytes;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Keeps records that are read repeatedly but do not fit into the {@link ValueCache}. It uses
 * off-heap memory that the machine can spare.
 *
 * <p>The cache is empty until the same records are read repeatedly ({@link CacheAdmission}), and
 * writes never add records to it. While the cache is in use, a lane queries the memory limit once a
 * second and releases any excess memory. The lane also evicts records that have not been read for
 * five to ten minutes, and those that writes have replaced. So the size of the cache follows the
 * working set, not the rate of writes.
 *
 * <p><b>Ownership.</b> Readers get copies. Call {@link #close} after the last use of the cache.
 */
@ThreadSafe
public final class SecondaryCache implements AutoCloseable {
  /**
   * The size of the largest record that is cached. The cache saves the engine lookup, but a record
   * must still be copied. For larger records, the copy costs much more than the lookup, so the
   * saving would be small.
   */
  static final int RECORD_BYTES_MAX = 64 << 10;

  /** When a segment reaches this age, the records in it that have not been read are evicted. */
  static final long IDLE_NANOS = 300_000_000_000L;

  /**
   * The maximum size of the cache: twice the largest store that etcd recommends. The limit ensures
   * that a shard's hash table can be resized quickly.
   */
  private static final long BYTES_MAX = 16L << 30;

  private static final long TICK_NANOS = 1_000_000_000;
  private static final int SHARD_BITS = 4;
  static final int SHARDS = 1 << SHARD_BITS;

  /**
   * Revisions are assigned to shards in groups of 2^RUN_BITS consecutive revisions, so that the
   * records of a group are adjacent in memory.
   */
  private static final int RUN_BITS = 6;

  private final SpareMemory spare;
  private final Scheduler scheduler;
  private final Lane lane;
  private final TimeSource time;
  private final CacheAdmission admission;
  private final SegmentSupply supply;
  private final CacheShard[] shards = new CacheShard[SHARDS];

  // Whether a tick is scheduled or running. The thread that sets this flag schedules the tick.
  private final AtomicBoolean isTicking = new AtomicBoolean();

  // The cache's current memory limit, which the lane updates periodically. It is 0 while those
  // updates are not running.
  private volatile long limitBytes;

  // Whether a record has been admitted since the last tick. Readers set the flag, and the lane
  // clears it.
  private volatile boolean isWanted;

  /** An empty cache that is maintained on {@code lane}. */
  public SecondaryCache(SpareMemory spare, Scheduler scheduler, Lane lane, TimeSource time) {
    this.spare = spare;
    this.scheduler = scheduler;
    this.lane = lane;
    this.time = time;
    this.admission = new CacheAdmission(time, Scale.nanos(IDLE_NANOS));
    this.supply = new SegmentSupply(scheduler, lane, time);
    Arrays.setAll(shards, _ -> new CacheShard(supply, Scale.nanos(IDLE_NANOS)));
  }

  /** Returns a copy of the record of a revision, or null on a cache miss. Never blocks. */
  public @Nullable Bytes find(long main, int sub) {
    return shardOf(main).find(main, sub);
  }

  /**
   * Offers a record that was read from the engine. The call may block while a shard is evicting
   * records.
   *
   * @param mayEvict whether the record may displace others from a full cache
   */
  public void offer(long main, int sub, Bytes record, boolean mayEvict) {
    if (record.length() > Scale.bytes(RECORD_BYTES_MAX)
        || !admission.admits(main, sub, record.length())) {
      return;
    }
    if (!isWanted) {
      isWanted = true;
    }
    if (!isTicking.get() && isTicking.compareAndSet(false, true)) {
      lane.execute(this::tick);
    }
    if (limitBytes > 0) {
      shardOf(main).insert(main, sub, record, mayEvict);
    }
  }

  /** Reports that the key of a record has been changed or deleted. Never blocks. */
  @OnLane("apply")
  public void replaced(long main, int sub) {
    shardOf(main).replaced(main, sub);
  }

  /** The memory that the cache takes. */
  public long bytes() {
    long bytes = supply.bytes();
    for (CacheShard shard : shards) {
      bytes += shard.bytes();
    }
    return bytes;
  }

  @Override
  public void close() {
    for (CacheShard shard : shards) {
      shard.close();
    }
    supply.close();
  }

  private CacheShard shardOf(long main) {
    return shards[(int) (((main >>> RUN_BITS) * 0x9e37_79b9_7f4a_7c15L) >>> (64 - SHARD_BITS))];
  }

  private void tick() {
    supply.freeIfUnwanted();
    long bytes = bytes();
    boolean isInUse = isWanted || bytes > 0;
    isWanted = false;
    // Subtract the preallocated spare segments from the limit, because their memory is not counted
    // in any shard.
    limitBytes =
        isInUse
            ? Math.clamp(
                spare.limitBytes(bytes) - Scale.bytes(SegmentSupply.BYTES_MAX), 0, BYTES_MAX)
            : 0;
    tidy(isInUse);
  }

  /**
   * Evicts records in a series of short tasks, so that other tasks on the lane can run in between.
   * Each task handles at most one segment per shard.
   */
  private void tidy(boolean goesOn) {
    boolean hasSwept = false;
    for (CacheShard shard : shards) {
      hasSwept |= shard.tidy(limitBytes / SHARDS, time.nanos());
    }
    if (hasSwept) {
      lane.execute(() -> tidy(goesOn));
    } else if (goesOn) {
      var _ = scheduler.after(TICK_NANOS, lane, this::tick);
    } else {
      isTicking.set(false);
    }
  }
}
