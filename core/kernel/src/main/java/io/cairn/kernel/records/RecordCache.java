// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import io.cairn.internal.Scale;
import io.cairn.kernel.options.SpareMemory;
import io.cairn.kernel.records.CacheQueue.Demand;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.Bytes;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches records by revision, in two queues.
 *
 * <p>The <em>borrowed</em> queue lies in memory that the machine can spare. While that memory is
 * ample, it takes the current value of each key that is read, or is small and leaves the recent
 * log. It keeps it until shortly after the key has changed. Any other record must earn its place by
 * {@link RepeatedReads}. Only such a record displaces others, so values that do not fit cause no
 * turnover.
 *
 * <p>The <em>own</em> queue has a fixed size, and takes the rest.
 *
 * <p>While the cache is in use, a lane adjusts it to the spare memory once a second.
 */
@ThreadSafe
public final class RecordCache implements AutoCloseable {
  /** The age at which records that need reads to stay are evicted, if they have had none. */
  static final long IDLE_NANOS = 300_000_000_000L;

  /**
   * Spare memory is ample from this multiple of the own queue on, which is 192 MB in a server. A
   * container with less needs its free memory for the heap's peaks and for the engine's files.
   */
  static final int AMPLE_FACTOR = 24;

  private static final int SEGMENT_BYTES = 1 << 20;

  /** Twice the largest store that etcd recommends. */
  private static final long BYTES_MAX = 16L << 30;

  private static final long TICK_NANOS = 1_000_000_000;

  /** How seldom the spare memory is measured while less than an eighth of it is borrowed. */
  private static final int TICKS_PER_MEASUREMENT = 5;

  private static final long UNMEASURED = -1;

  private final long ownBytesMax;
  private final int segmentBytes;
  private final SpareMemory spare;
  private final boolean hasLender;
  private final Scheduler scheduler;
  private final Lane lane;
  private final TimeSource time;
  private final RepeatedReads repeats;
  private final Replacements replacements = new Replacements();
  private final CacheQueue own;
  private final CacheQueue borrowed;

  // Whether a tick is scheduled or running. The thread that sets this flag schedules the tick.
  private final AtomicBoolean isTicking = new AtomicBoolean();

  // Written by the lane, and at first by a thread that offers a record. Any recent value will do.
  private volatile long borrowedBytesMax = UNMEASURED;

  // The recent log offers no more records before this revision. Written by the flusher.
  private volatile long offeredRevision;

  // Only the lane uses this.
  private int ticks;

  /** An empty cache that is maintained on {@code lane}. */
  public RecordCache(
      long ownBytesMax, SpareMemory spare, Scheduler scheduler, Lane lane, TimeSource time) {
    this.ownBytesMax = Math.min(ownBytesMax, BYTES_MAX);
    this.segmentBytes = (int) Math.min(SEGMENT_BYTES, ownBytesMax / 4);
    this.spare = spare;
    this.hasLender = !spare.equals(SpareMemory.NONE);
    this.scheduler = scheduler;
    this.lane = lane;
    this.time = time;
    this.repeats = new RepeatedReads(time);
    this.own = new CacheQueue(segmentBytes, time);
    this.borrowed = new CacheQueue((int) Math.min(ChunkSize.USUAL, 2L * segmentBytes), time);
  }

  /**
   * Returns a record, or null on a miss. Never blocks.
   *
   * @param marks whether this read is a reason to keep the record
   */
  public @Nullable Bytes find(long main, int sub, boolean marks) {
    Bytes record = borrowed.find(main, sub, marks);
    if (record == null) {
      record = own.find(main, sub, marks);
      if (record != null && marks) {
        startTicking();
      }
    }
    return record;
  }

  /** Whether {@link #find} would probably return a record. Never blocks, and copies nothing. */
  public boolean has(long main, int sub) {
    return borrowed.has(main, sub) || own.has(main, sub);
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
    if (after.firstRevision() == before.firstRevision()) {
      return;
    }
    RecentCursor cursor = before.from(before.firstRevision());
    while (cursor != null && cursor.next() && cursor.main() < after.firstRevision()) {
      // New memory for a large record costs more than one read from the engine, so it awaits that.
      if (!cursor.isTombstone() && !isLarge(cursor.stored())) {
        written(cursor.main(), cursor.sub(), cursor.stored());
      }
    }
    offeredRevision = after.firstRevision();
    endTurn();
  }

  private void written(long main, int sub, Bytes record) {
    long limit = limitBytes();
    if (!isAmple(limit) || !borrowed.insert(main, sub, record, limit, false, Demand.NONE)) {
      insertOwn(main, sub, record, true);
    }
    startTicking();
  }

  /** Offers a record that recovery has read, and which may or may not be current. */
  public void recovered(long main, int sub, Bytes record) {
    insertOwn(main, sub, record, true);
  }

  /**
   * Offers a record that a range has read from the engine.
   *
   * @param mayEvict whether the record may displace others
   * @param isCurrent whether the record is the newest of its key; asked only if that matters
   */
  public void read(long main, int sub, Bytes record, boolean mayEvict, BooleanSupplier isCurrent) {
    long limit = limitBytes();
    boolean isBorrowed;
    if (isRepeated(main, sub, record, limit)) {
      Demand demand = isCurrent.getAsBoolean() ? Demand.CURRENT : Demand.HISTORY;
      isBorrowed = borrowed.insert(main, sub, record, limit, mayEvict, demand);
    } else {
      isBorrowed =
          isAmple(limit)
              && borrowed.bytes() + 2L * segmentBytes <= limit
              && isCurrent.getAsBoolean()
              && borrowed.insert(main, sub, record, limit, false, Demand.NONE);
    }
    if (!isBorrowed) {
      insertOwn(main, sub, record, mayEvict);
    }
    startTicking();
  }

  /** Offers a previous value that has been read from the engine. It displaces no other record. */
  public void readReplaced(long main, int sub, Bytes record) {
    long limit = limitBytes();
    if (isRepeated(main, sub, record, limit)) {
      var _ = borrowed.insert(main, sub, record, limit, false, Demand.HISTORY);
    }
    startTicking();
  }

  /** Reports that the key of a record has been changed or deleted. */
  @OnLane("apply")
  public void replaced(long main, int sub) {
    if (hasLender && replacements.add(main, sub)) {
      endTurn();
    }
  }

  /**
   * Reports a recovered state or a snapshot, in which any key may have changed.
   *
   * @param recentRevision the first revision that the state's recent log can offer
   */
  public void replacedAll(long recentRevision) {
    offeredRevision = recentRevision;
    borrowed.replacedAll();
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

  /** A larger record would leave this queue too soon to repay its copy. */
  private void insertOwn(long main, int sub, Bytes record, boolean mayEvict) {
    if (!isLarge(record)) {
      var _ = own.insert(main, sub, record, ownBytesMax, mayEvict, Demand.NONE);
    }
  }

  private boolean isLarge(Bytes record) {
    return CacheSegment.sizeOf(record) > segmentBytes / 4;
  }

  private boolean isRepeated(long main, int sub, Bytes record, long limitBytes) {
    return limitBytes > 4L * segmentBytes && repeats.includes(main, sub, record.length());
  }

  private boolean isAmple(long limitBytes) {
    return limitBytes >= AMPLE_FACTOR * ownBytesMax;
  }

  private long limitBytes() {
    long limit = borrowedBytesMax;
    return limit == UNMEASURED ? measure() : limit;
  }

  private long measure() {
    long limit = Math.min(spare.limitBytes(borrowed.bytes()), BYTES_MAX);
    borrowedBytesMax = limit;
    return limit;
  }

  private void endTurn() {
    long[] pairs = replacements.endTurn(offeredRevision);
    for (int i = 0; i < pairs.length && borrowed.bytes() > 0; i += 2) {
      borrowed.replaced(pairs[i], (int) pairs[i + 1]);
    }
  }

  private void startTicking() {
    if (hasLender && !isTicking.get() && isTicking.compareAndSet(false, true)) {
      lane.execute(this::tick);
    }
  }

  private void tick() {
    if (ticks++ % Scale.count(TICKS_PER_MEASUREMENT) == 0
        || borrowed.bytes() >= borrowedBytesMax / 8) {
      var _ = measure();
    }
    endTurn();
    adjust(time.nanos() - Scale.nanos(IDLE_NANOS));
  }

  /** Works on one segment in each task, so that the lane's other tasks run in between. */
  private void adjust(long idleSinceNanos) {
    long limit = borrowedBytesMax;
    if (borrowed.trim(limit, idleSinceNanos, isAmple(limit))
        || borrowed.relocate(spare)
        || own.relocate(spare)) {
      lane.execute(() -> adjust(idleSinceNanos));
    } else {
      borrowed.cool();
      own.cool();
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
