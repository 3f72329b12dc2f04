// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import io.cairn.kernel.options.SpareMemory;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A queue of segments, and the tables of their records. A large record has a segment of its own.
 *
 * <p>Space is made by a <em>sweep</em>, which removes a segment and moves some of its records to
 * the end of the queue. While there is much waste, the segment with the most is swept, and keeps
 * its current records. Otherwise the queue grows. At its limit, eviction is first in, first out,
 * with a second chance for the records that have been read.
 *
 * <p>Segments begin outside the heap, where memory is reused at once and readers get copies. One
 * that is read much moves to the heap, where a hit costs no copy.
 *
 * <p><b>Threads.</b> Lookups take no lock, and may miss a record during a change. The other methods
 * hold a lock while they copy a record, sweep or move a segment, or rebuild one small table.
 */
@ThreadSafe
final class CacheQueue implements AutoCloseable {
  /** What is known of the reads of a new record. */
  enum Demand {
    /** Nothing. The record counts as current. */
    NONE,
    /** The record is current, and is read repeatedly. */
    CURRENT,
    /** The record has been replaced, and is read repeatedly. */
    HISTORY
  }

  /** Which records a sweep keeps. */
  private enum Keep {
    NOTHING,
    READ,
    READ_OR_CURRENT
  }

  private static final VarHandle RING = MethodHandles.arrayElementVarHandle(CacheSegment[].class);

  // The waste that is tolerated: an eighth of the rest, and more for small records, which cost more
  // to move for their size. Sweeps then copy a record about three times, and a small one once.
  private static final int WASTE_DIVISOR = 8;
  private static final int WASTE_BYTES_PER_RECORD = 128;
  private static final int WASTE_SEGMENTS_MIN = 2;

  private static final int SWEEPS_PER_INSERTION_MAX = 8;

  private final int segmentBytes;
  private final TimeSource time;
  private final CacheTables tables = new CacheTables(this::segmentOf);

  // These two are written under the lock, and read without it. The ring holds the segments by
  // number.
  private volatile @Nullable CacheSegment[] ring = new CacheSegment[1];
  private volatile long bytes;

  // Guarded by this.
  private final List<CacheSegment> segments = new ArrayList<>();

  private @Nullable CacheSegment open;
  private int nextNumber;
  private int records;
  private long capacityBytes;
  private long wasteBytes;
  private int wasteRecords;

  CacheQueue(int segmentBytes, TimeSource time) {
    this.segmentBytes = segmentBytes;
    this.time = time;
  }

  /** The memory of the segments and the tables; 0 if the queue is empty. */
  long bytes() {
    return bytes;
  }

  /** Returns a record, or null. {@code marks} gives the record a second chance. */
  @Nullable Bytes find(long main, int sub, boolean marks) {
    try {
      return bytes == 0 ? null : recordOf(entryOf(main, sub), main, sub, marks);
    } catch (IllegalStateException freedMeanwhile) {
      return null;
    }
  }

  /**
   * Looks up the records that {@code into} lacks. A lookup usually misses the processor's cache in
   * the table and at the record. With a short loop for each, the processor waits for several misses
   * at once.
   */
  void findAll(long[] mains, int[] subs, int count, @Nullable Bytes[] into) {
    if (bytes == 0) {
      return;
    }
    long[] entries = new long[count];
    try {
      for (int i = 0; i < count; i++) {
        long hash = CacheSlots.hash(mains[i], subs[i]);
        entries[i] = into[i] == null ? tables.tableOf(hash).firstCandidate(hash) : 0;
      }
      for (int i = 0; i < count; i++) {
        if (entries[i] != 0 && holderOf(entries[i], mains[i], subs[i]) == null) {
          entries[i] = entryOf(mains[i], subs[i]);
        }
      }
      for (int i = 0; i < count; i++) {
        if (entries[i] != 0) {
          into[i] = recordOf(entries[i], mains[i], subs[i], true);
        }
      }
    } catch (IllegalStateException freedMeanwhile) {
      // The remaining records are misses.
    }
  }

  /** Whether {@link #find} would probably return a record. */
  boolean has(long main, int sub) {
    try {
      return bytes != 0 && entryOf(main, sub) != 0;
    } catch (IllegalStateException freedMeanwhile) {
      return false;
    }
  }

  /** Turns a record into waste. */
  synchronized void replaced(long main, int sub) {
    long entry = bytes == 0 ? 0 : entryOf(main, sub);
    CacheSegment segment = segmentOf(entry);
    if (segment != null) {
      countWaste(segment, -1);
      segment.markReplaced(CacheSlots.offset(entry));
      countWaste(segment, 1);
    }
  }

  /** Turns all records into waste. */
  synchronized void replacedAll() {
    open = null;
    for (CacheSegment segment : segments) {
      countWaste(segment, -1);
      segment.markAllReplaced();
      countWaste(segment, 1);
    }
  }

  /**
   * Adds a record, and returns false if there is no space for it within {@code limitBytes}.
   *
   * @param mayEvict whether the oldest segment may lose its current records to make space
   */
  synchronized boolean insert(
      long main, int sub, Bytes record, long limitBytes, boolean mayEvict, Demand demand) {
    if (entryOf(main, sub) != 0) {
      return true;
    }
    // The limit may have fallen by gigabytes. That excess is left to trim(), which works in steps.
    long bytesMax = Math.max(limitBytes, bytes);
    int size = CacheSegment.sizeOf(record);
    CacheSegment target =
        size > segmentBytes / 4
            ? spaceForLarge(size, limitBytes, mayEvict)
            : spaceFor(size, limitBytes, mayEvict);
    if (target == null) {
      return false;
    }
    int at = target.append(main, sub, record);
    enter(target, at);
    if (demand != Demand.NONE) {
      target.markRead(at);
    }
    if (demand == Demand.HISTORY) {
      target.markHistory(at);
    }
    while (bytes > bytesMax) {
      sweep(segments.getFirst(), Keep.NOTHING, false);
    }
    return true;
  }

  /**
   * Sweeps one segment if the queue exceeds {@code limitBytes}, or has more waste than insertions
   * need, or has records that may have had no reader since {@code nanos}. Returns whether it did.
   *
   * @param keepsCurrent whether current records stay without readers
   */
  synchronized boolean trim(long limitBytes, long nanos, boolean keepsCurrent) {
    if (bytes > limitBytes) {
      sweep(segments.getFirst(), Keep.NOTHING, false);
      return true;
    }
    if (wasteBytes > 2 * wasteBytesMax()) {
      sweep(mostWasteful(), Keep.READ_OR_CURRENT, false);
      return true;
    }
    for (CacheSegment segment : segments) {
      boolean isOld = segment.createdNanos - nanos < 0;
      if ((isOld && (segment.hasHistory() || !keepsCurrent)) || mustRenumber(segment)) {
        // In a segment of the same age, a record would be swept again before anyone could read it.
        if (open != null && open.createdNanos - nanos < 0) {
          open = null;
        }
        sweep(segment, keepsCurrent ? Keep.READ_OR_CURRENT : Keep.READ, false);
        return true;
      }
    }
    return false;
  }

  /** Moves one cold segment off the heap, or a hot one onto it. Returns whether it did. */
  synchronized boolean relocate(SpareMemory heap) {
    boolean hasArrays = true;
    for (int i = 0; i < segments.size(); i++) {
      CacheSegment segment = segments.get(i);
      byte[] array = null;
      if (hasArrays && !segment.isOnHeap() && segment.isHot()) {
        array = heap.tryAllocate(segment.capacity());
        hasArrays = array != null;
      }
      if (array != null || (segment.isOnHeap() && segment.isCold())) {
        CacheSegment copy = segment.copyTo(array);
        segments.set(i, copy);
        open = segment.equals(open) ? copy : open;
        RING.setRelease(ring, copy.number & (ring.length - 1), copy);
        segment.retire();
        segment.free();
        return true;
      }
    }
    return false;
  }

  /** Lets earlier reads count less for {@link #relocate}. */
  synchronized void cool() {
    segments.forEach(CacheSegment::cool);
  }

  @Override
  public synchronized void close() {
    bytes = 0;
    segments.forEach(CacheSegment::retire);
    segments.forEach(CacheSegment::free);
    segments.clear();
    wasteBytes = 0;
    tables.close();
  }

  private long entryOf(long main, int sub) {
    long hash = CacheSlots.hash(main, sub);
    CacheSlots table = tables.tableOf(hash);
    for (int i = table.home(hash); ; i = table.next(i)) {
      long entry = table.get(i);
      if (entry == 0 || (CacheSlots.mayBe(entry, hash) && holderOf(entry, main, sub) != null)) {
        return entry;
      }
    }
  }

  private @Nullable Bytes recordOf(long entry, long main, int sub, boolean marks) {
    CacheSegment segment = holderOf(entry, main, sub);
    if (segment == null) {
      return null;
    }
    if (marks) {
      segment.markRead(CacheSlots.offset(entry));
    }
    return segment.recordAt(CacheSlots.offset(entry));
  }

  private @Nullable CacheSegment holderOf(long entry, long main, int sub) {
    CacheSegment segment = segmentOf(entry);
    return segment != null && segment.holds(CacheSlots.offset(entry), main, sub) ? segment : null;
  }

  private @Nullable CacheSegment segmentOf(long entry) {
    @Nullable CacheSegment[] all = ring;
    int number = CacheSlots.segment(entry);
    CacheSegment segment = (CacheSegment) RING.getAcquire(all, number & (all.length - 1));
    return entry != 0 && segment != null && segment.number == number ? segment : null;
  }

  private @Nullable CacheSegment spaceFor(int size, long limitBytes, boolean mayEvict) {
    for (int i = 0; i < SWEEPS_PER_INSERTION_MAX && !openFits(size) && isWasteful(); i++) {
      sweep(mostWasteful(), Keep.READ_OR_CURRENT, true);
    }
    if (!openFits(size)) {
      if (bytes + segmentBytes <= limitBytes) {
        return add(new CacheSegment(takeNumber(), time.nanos(), segmentBytes));
      } else if (mayEvict && !segments.isEmpty()) {
        sweep(segments.getFirst(), Keep.READ, true);
      }
    }
    return openFits(size) ? open : null;
  }

  private @Nullable CacheSegment spaceForLarge(int size, long limitBytes, boolean mayEvict) {
    long before = bytes;
    for (int i = 0; i < SWEEPS_PER_INSERTION_MAX && before - bytes < size && isWasteful(); i++) {
      sweep(mostWasteful(), Keep.READ_OR_CURRENT, false);
    }
    if (mayEvict && bytes + size > limitBytes && size < bytes) {
      sweep(segments.getFirst(), Keep.READ, false);
    }
    return bytes + size <= limitBytes
        ? add(new CacheSegment(takeNumber(), time.nanos(), size))
        : null;
  }

  private boolean openFits(int size) {
    return open != null && open.fits(size);
  }

  private boolean isWasteful() {
    return wasteBytes > wasteBytesMax();
  }

  private long wasteBytesMax() {
    long rest = capacityBytes - wasteBytes;
    long forRecords = (long) (records - wasteRecords) * WASTE_BYTES_PER_RECORD;
    return Math.max(
        (long) WASTE_SEGMENTS_MIN * segmentBytes,
        rest / WASTE_DIVISOR + Math.min(rest, forRecords));
  }

  private void countWaste(CacheSegment segment, int sign) {
    wasteBytes += (long) sign * segment.wasteBytes();
    wasteRecords += sign * segment.wasteRecords();
  }

  private CacheSegment mostWasteful() {
    return Collections.max(
        segments, Comparator.comparingDouble(each -> (double) each.wasteBytes() / each.capacity()));
  }

  /**
   * Removes a segment. The records that it keeps move to the open segment, and then to a successor,
   * which may take over its memory.
   *
   * @param keepsMemory whether it gets a successor even if no record needs one
   */
  private void sweep(CacheSegment swept, Keep keep, boolean keepsMemory) {
    remove(swept);
    boolean isUsual = swept.capacity() == segmentBytes;
    boolean keepsCurrent = keep == Keep.READ_OR_CURRENT && swept.wasteBytes() < swept.used();
    int end = keepsCurrent || (keep != Keep.NOTHING && swept.hasBeenRead()) ? swept.used() : 0;
    CacheSegment target = isUsual ? open : null;
    boolean hasSuccessor = false;
    for (int at = 0, size; at < end; at += size) {
      size = swept.sizeAt(at);
      if (swept.isRead(at) || (keepsCurrent && !swept.isReplaced(at))) {
        if (target == null || !target.fits(size)) {
          target = add(successorOf(swept));
          hasSuccessor = true;
        }
        int to = target.append(swept, at, size);
        enter(target, to);
        if (swept.isReplaced(at)) {
          target.markHistory(to);
        }
      }
    }
    if (keepsMemory && isUsual && !hasSuccessor) {
      var _ = add(successorOf(swept));
    }
    tables.shrink(records);
    countBytes();
    swept.free();
  }

  private CacheSegment successorOf(CacheSegment swept) {
    return swept.isOnHeap()
        ? new CacheSegment(takeNumber(), time.nanos(), swept.capacity())
        : new CacheSegment(takeNumber(), time.nanos(), swept);
  }

  /** Returns the next number whose place in the ring is free. */
  private int takeNumber() {
    if (2 * segments.size() >= ring.length) {
      @Nullable CacheSegment[] larger = new CacheSegment[2 * ring.length];
      segments.forEach(each -> larger[each.number & (larger.length - 1)] = each);
      ring = larger;
    }
    int number;
    do {
      number = nextNumber;
      nextNumber = (number + 1) & CacheSlots.SEGMENT_MASK;
      tables.purgeBefore(number);
    } while (ring[number & (ring.length - 1)] != null);
    return number;
  }

  /** The tables need half of the numbers to purge a segment's entries, before its own recurs. */
  private boolean mustRenumber(CacheSegment segment) {
    return ((nextNumber - segment.number) & CacheSlots.SEGMENT_MASK) > CacheSlots.SEGMENT_MASK / 4;
  }

  private CacheSegment add(CacheSegment segment) {
    segments.add(segment);
    if (segment.capacity() == segmentBytes) {
      open = segment;
    }
    capacityBytes += segment.capacity();
    RING.setRelease(ring, segment.number & (ring.length - 1), segment);
    countBytes();
    return segment;
  }

  private void remove(CacheSegment segment) {
    segments.remove(segment);
    if (segment.equals(open)) {
      open = null;
    }
    segment.retire();
    RING.setRelease(ring, segment.number & (ring.length - 1), (CacheSegment) null);
    records -= segment.records();
    capacityBytes -= segment.capacity();
    countWaste(segment, -1);
  }

  private void enter(CacheSegment segment, int at) {
    tables.enter(segment, at, ++records);
    countBytes();
  }

  private void countBytes() {
    long counted = segments.isEmpty() ? 0 : capacityBytes + tables.bytes();
    // Each lookup reads this field, and a write evicts it from their caches.
    if (counted != bytes) {
      bytes = counted;
    }
  }
}
