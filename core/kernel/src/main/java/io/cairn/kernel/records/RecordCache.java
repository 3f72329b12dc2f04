// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import io.cairn.internal.Scale;
import io.cairn.kernel.options.SpareMemory;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.Bytes;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Caches records by revision.
 *
 * <p>A record enters one of two queues. The <em>own</em> queue has a fixed size, and takes what is
 * read, or leaves the recent log. The <em>borrowed</em> queue takes records whose reads repeat
 * quickly ({@link CacheAdmission}), in memory that the machine can spare. Writes never displace
 * those. While the cache is in use, a lane moves such records there once a second, and trims that
 * queue to the working set.
 *
 * <p>The own queue turns over quickly, so it lies outside the heap, where memory is reused at once
 * and readers get copies. The borrowed queue begins on the heap, where a hit costs no copy.
 */
@ThreadSafe
public final class RecordCache implements AutoCloseable {
  /** The age at which the unread records of a borrowed segment are evicted. */
  static final long IDLE_NANOS = 300_000_000_000L;

  private static final int SEGMENT_BYTES = 1 << 20;

  /** Twice the largest store that etcd recommends. */
  private static final long BYTES_MAX = 16L << 30;

  private static final long TICK_NANOS = 1_000_000_000;

  private final long ownBytesMax;
  private final int segmentBytes;
  private final SpareMemory spare;
  private final Scheduler scheduler;
  private final Lane lane;
  private final TimeSource time;
  private final CacheAdmission admission;
  private final CacheQueue own;
  private final CacheQueue borrowed;

  // Whether a tick is scheduled or running. The thread that sets this flag schedules the tick.
  private final AtomicBoolean isTicking = new AtomicBoolean();

  // Written by the lane, and read by the threads that offer records.
  private volatile long borrowedBytesMax;

  /** An empty cache that is maintained on {@code lane}. */
  public RecordCache(
      long ownBytesMax, SpareMemory spare, Scheduler scheduler, Lane lane, TimeSource time) {

    this.ownBytesMax = Math.min(ownBytesMax, BYTES_MAX);
    this.segmentBytes = (int) Math.min(SEGMENT_BYTES, ownBytesMax / 4);
    this.spare = spare;
    this.scheduler = scheduler;
    this.lane = lane;
    this.time = time;
    this.admission = new CacheAdmission(time);
    this.own = new CacheQueue(segmentBytes, SpareMemory.NONE, time);
    this.borrowed = new CacheQueue((int) Math.min(ChunkSize.USUAL, 2L * segmentBytes), spare, time);
  }

  /**
   * Returns a record, or null on a miss. Never blocks.
   *
   * @param isCurrent false for the previous value of an event, whose read does not keep it cached
   */
  public @Nullable Bytes find(long main, int sub, boolean isCurrent) {
    Bytes record = borrowed.find(main, sub, isCurrent);
    if (record == null) {
      record = own.find(main, sub, isCurrent);
      if (record != null && isCurrent) {
        startTicking();
      }
    }
    return record;
  }

  /** Looks up those of the first {@code count} revisions whose records {@code into} lacks. */
  public void findAll(long[] mains, int[] subs, int count, @Nullable Bytes[] into) {
    if (count > 1) {
      borrowed.findAll(mains, subs, count, into);
      own.findAll(mains, subs, count, into);
      startTicking();
    } else if (count == 1 && into[0] == null) {
      into[0] = find(mains[0], subs[0], true);
    }
  }

  /**
   * Offers the records that the recent log has dropped between two views. If they came sooner, the
   * cache would be filled with copies of what that log holds.
   */
  public void dropped(RecentView before, RecentView after) {
    RecentCursor cursor = before.from(before.firstRevision());
    while (cursor != null && cursor.next() && cursor.main() < after.firstRevision()) {
      if (!cursor.isTombstone()) {
        written(cursor.main(), cursor.sub(), cursor.stored());
      }
    }
  }

  /** Offers a record that has been written to the engine. */
  public void written(long main, int sub, Bytes record) {
    if (isCacheable(record)) {
      own.insert(main, sub, record, ownBytesMax, true, false);
    }
  }

  /**
   * Offers a record that has been read from the engine.
   *
   * @param mayEvict whether the record may displace others
   */
  public void read(long main, int sub, Bytes record, boolean mayEvict) {
    if (!isCacheable(record)) {
      return;
    }
    boolean isRepeated = admission.admits(main, sub, record.length());
    long limit = borrowedBytesMax;
    if (isRepeated && mayBorrow(limit)) {
      borrowed.insert(main, sub, record, limit, mayEvict, true);
    } else {
      own.insert(main, sub, record, ownBytesMax, mayEvict, false);
    }
    if (isRepeated) {
      startTicking();
    }
  }

  /** Reports that the key of a record has been changed or deleted. Never blocks. */
  public void replaced(long main, int sub) {
    if (borrowed.bytes() > 0) {
      borrowed.replaced(main, sub);
      own.replaced(main, sub);
    }
  }

  public long ownBytesMax() {
    return ownBytesMax;
  }

  public long ownBytes() {
    return own.bytes();
  }

  public long borrowedBytes() {
    return borrowed.bytes();
  }

  @Override
  public void close() {
    own.close();
    borrowed.close();
  }

  /** For a larger record, the copy costs much more than the lookup in the engine. */
  private boolean isCacheable(Bytes record) {
    return CacheSegment.HEADER + record.length() <= segmentBytes / 4;
  }

  private void startTicking() {
    if (!isTicking.get()
        && !spare.equals(SpareMemory.NONE)
        && isTicking.compareAndSet(false, true)) {
      lane.execute(this::tick);
    }
  }

  private boolean mayBorrow(long limitBytes) {
    return limitBytes > 4L * segmentBytes;
  }

  private void tick() {
    borrowedBytesMax = Math.min(spare.limitBytes(borrowed.bytes()), BYTES_MAX);
    if (mayBorrow(borrowedBytesMax)) {
      own.reportReads(this::promote);
    }
    trim(time.nanos() - (borrowed.isWasteful() ? 0 : Scale.nanos(IDLE_NANOS)));
  }

  /** Unites the working set, because a hit in the own queue costs a second lookup and a copy. */
  private void promote(long main, int sub, Bytes record) {
    if (admission.admits(main, sub, record.length())) {
      borrowed.insert(main, sub, record, borrowedBytesMax, false, true);
    }
  }

  /** Sweeps one segment in each task, so that the lane's other tasks run in between. */
  private void trim(long nanos) {
    if (borrowed.trim(borrowedBytesMax, nanos)) {
      lane.execute(() -> trim(nanos));
    } else {
      var _ = scheduler.after(TICK_NANOS, lane, this::tickIfInUse);
    }
  }

  private void tickIfInUse() {
    isTicking.set(false);
    if (borrowed.bytes() > 0 && isTicking.compareAndSet(false, true)) {
      tick();
    }
  }
}
