// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scale;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;
import java.util.concurrent.locks.StampedLock;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * One shard of the {@link SecondaryCache}: a queue of segments, and a table of their records.
 *
 * <p>Records are appended to the newest segment. The oldest segment is swept when space is needed
 * or when it has grown old. A sweep evicts the segment's unread records. Records that have been
 * read get a second chance and move to the end of the queue. A segment with many replaced records
 * is swept early. Its new records then get a second chance too, because they have had little time.
 *
 * <p><b>Threads.</b> Readers copy a record under the read lock, so a writer never overwrites or
 * frees memory that is being read. Readers never wait: a reader gets a cache miss while a writer
 * holds the lock.
 */
@ThreadSafe
final class CacheShard implements AutoCloseable {
  private final StampedLock lock = new StampedLock();
  private final SegmentSupply supply;
  private final long idleNanos;

  // The shard's segments, oldest first. The lock guards this field and the fields below.
  private final ArrayDeque<CacheSegment> queue = new ArrayDeque<>();
  private final BitSet numbersInUse = new BitSet();
  private @Nullable CacheSegment[] byNumber = {};

  /** The hash table that locates records, or null while the shard has no segments. */
  private @Nullable ShardTable table;

  private long limitBytes;

  /**
   * The time of the last call of {@link #tidy}. It serves as the current time, and is precise
   * enough because segment ages are measured in minutes.
   */
  private long nowNanos;

  // The shard's memory use. It is written under the lock and read without the lock.
  private volatile long bytes;

  /**
   * Creates an empty shard, which accepts no records until {@link #tidy} has set a limit.
   *
   * @param idleNanos once a segment is this old, its records are evicted unless they have been read
   */
  CacheShard(SegmentSupply supply, long idleNanos) {
    this.supply = supply;
    this.idleNanos = idleNanos;
  }

  /** Returns the memory used by the shard's segments and hash table. */
  long bytes() {
    return bytes;
  }

  /**
   * Returns a copy of the record. Returns null on a cache miss, or while the shard is being
   * changed.
   */
  @Nullable Bytes find(long main, int sub) {
    long stamp = bytes == 0 ? 0 : lock.tryReadLock();
    if (stamp == 0) {
      return null;
    }
    try {
      int place = placeOf(main, sub);
      return place == 0 ? null : segmentOf(place).read(CacheSegment.offsetOf(place));
    } finally {
      lock.unlockRead(stamp);
    }
  }

  /**
   * Marks a record for the next sweep. While the shard is being changed, it is left to grow old.
   */
  @OnLane("apply")
  void replaced(long main, int sub) {
    long stamp = bytes == 0 ? 0 : lock.tryReadLock();
    if (stamp == 0) {
      return;
    }
    try {
      int place = placeOf(main, sub);
      if (place != 0) {
        segmentOf(place).markReplaced(CacheSegment.offsetOf(place));
      }
    } finally {
      lock.unlockRead(stamp);
    }
  }

  /**
   * Copies a record into the shard if there is space for it.
   *
   * @param mayEvict whether records may be evicted from one segment to free space
   */
  void insert(long main, int sub, Bytes record, boolean mayEvict) {
    long stamp = lock.writeLock();
    try {
      if (placeOf(main, sub) == 0 && makeRoom(CacheSegment.sizeOf(record.length()), mayEvict)) {
        int place = queue.getLast().append(main, sub, record, nowNanos);
        table().add((int) CacheSlots.hash(main, sub), place);
      }
    } finally {
      lock.unlockWrite(stamp);
    }
  }

  /**
   * Sets the shard's memory limit. Then sweeps the oldest segment (evicts records from it) if the
   * shard exceeds the limit or the segment is too old. Otherwise it sweeps a wasteful segment.
   *
   * @return whether a segment was swept, in which case another call may have more to do
   */
  boolean tidy(long limitBytes, long nowNanos) {
    long stamp = lock.writeLock();
    try {
      this.limitBytes = limitBytes;
      this.nowNanos = nowNanos;
      boolean isOver = bytes > limitBytes;
      CacheSegment oldest = queue.peekFirst();
      boolean isDue = oldest != null && (isOver || isOld(oldest));
      CacheSegment swept =
          isDue ? oldest : queue.stream().filter(CacheSegment::isWasteful).findFirst().orElse(null);
      if (swept == null) {
        return false;
      }
      queue.remove(swept);
      if (!sweep(swept, at -> !isOver && (swept.wasRead(at) || (!isDue && swept.isNew(at))))) {
        free(swept);
      }
      return true;
    } finally {
      lock.unlockWrite(stamp);
    }
  }

  @Override
  public void close() {
    long stamp = lock.writeLock();
    try {
      limitBytes = 0;
      while (!queue.isEmpty()) {
        free(queue.removeFirst());
      }
    } finally {
      lock.unlockWrite(stamp);
    }
  }

  /** The address of a record in the shard; 0 if the record is not cached. */
  private int placeOf(long main, int sub) {
    ShardTable slots = table;
    if (slots == null) {
      return 0;
    }
    int hash = (int) CacheSlots.hash(main, sub);
    int slot = slots.home(hash);
    for (long entry = slots.get(slot); entry != 0; entry = slots.get(slot)) {
      int place = ShardTable.place(entry);
      if (ShardTable.hash(entry) == hash
          && segmentOf(place).holds(CacheSegment.offsetOf(place), main, sub)) {
        return place;
      }
      slot = slots.next(slot);
    }
    return 0;
  }

  private boolean makeRoom(int size, boolean mayEvict) {
    if (hasRoom(size)) {
      return true;
    }
    ShardTable old = table;
    int slots = old == null ? ShardTable.SLOTS_MIN : old.slots() * (old.isCrowded() ? 2 : 1);
    int segments = queue.size() + (newestHasRoom(size) ? 0 : 1);
    if (bytesOf(segments, slots) <= limitBytes) {
      return grow(segments, slots);
    }
    if (mayEvict && !queue.isEmpty()) {
      CacheSegment oldest = queue.removeFirst();
      if (!sweep(oldest, oldest::wasRead)) {
        queue.addLast(oldest);
      }
    }
    return hasRoom(size);
  }

  private boolean hasRoom(int size) {
    return newestHasRoom(size) && !table().isCrowded();
  }

  private boolean newestHasRoom(int size) {
    return !queue.isEmpty() && queue.getLast().hasRoom(size);
  }

  /**
   * Grows the shard to the given numbers of segments and table slots. Returns false if no spare
   * segment is available.
   */
  private boolean grow(int segments, int slots) {
    if (segments > queue.size()) {
      CacheSegment segment = supply.poll();
      if (segment == null) {
        return false;
      }
      add(segment);
    }
    ShardTable old = table;
    if (old == null) {
      table = new ShardTable(slots);
    } else if (old.slots() < slots) {
      table = old.resize(slots);
    }
    bytes = bytesOf(segments, slots);
    return true;
  }

  private void add(CacheSegment segment) {
    int number = numbersInUse.nextClearBit(1);
    segment.assign(number);
    if (number >= byNumber.length) {
      byNumber = Arrays.copyOf(byNumber, 2 * number);
    }
    numbersInUse.set(number);
    byNumber[number] = segment;
    queue.addLast(segment);
  }

  /**
   * Evicts records from a segment that has been removed from the queue. Any records that are kept
   * are copied to the newest segment. If the newest segment is full or too old, {@code swept} is
   * reused instead: it returns to the queue as the newest segment, and its remaining records are
   * packed at its start.
   *
   * @return whether the segment is in the queue again
   */
  private boolean sweep(CacheSegment swept, IntPredicate isWanted) {
    ShardTable slots = table();
    boolean isQueued = false;
    int end = swept.used();
    swept.rewind();
    for (int at = 0; at < end; ) {
      int size = swept.sizeAt(at);
      int hash = swept.hashAt(at);
      if (!swept.isReplaced(at) && isWanted.test(at)) {
        if (!newestHasRoom(size) || isOld(queue.getLast())) {
          queue.addLast(swept);
          isQueued = true;
        }
        slots.move(hash, swept.place(at), queue.getLast().append(swept, at, nowNanos));
      } else {
        slots.remove(hash, swept.place(at));
      }
      at += size;
    }
    return isQueued;
  }

  /**
   * Frees a segment that has been removed from the queue, and shrinks the hash table if possible.
   */
  private void free(CacheSegment segment) {
    segment.close();
    byNumber[segment.number()] = null;
    numbersInUse.clear(segment.number());
    ShardTable old = table();
    if (queue.isEmpty()) {
      old.close();
      table = null;
      bytes = 0;
      return;
    }
    if (old.isSparse()) {
      table = old.resize(old.slots() / 2);
    }
    bytes = bytesOf(queue.size(), table().slots());
  }

  private boolean isOld(CacheSegment segment) {
    return nowNanos - segment.writtenNanos() >= idleNanos;
  }

  private static long bytesOf(int segments, int slots) {
    return (long) segments * Scale.bytes(CacheSegment.BYTES) + ShardTable.bytesOf(slots);
  }

  private CacheSegment segmentOf(int place) {
    return Objects.requireNonNull(byNumber[CacheSegment.numberOf(place)]);
  }

  private ShardTable table() {
    return Objects.requireNonNull(table);
  }
}
