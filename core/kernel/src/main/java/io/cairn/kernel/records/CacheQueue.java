// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import io.cairn.kernel.options.SpareMemory;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.ArrayDeque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A queue of segments, and the tables of their records. Eviction is first in, first out, with a
 * second chance: a sweep of the oldest segment moves the records that have been read to the end.
 *
 * <p><b>Threads.</b> Lookups take no lock, and may miss a record during a change. The other methods
 * hold a lock while they copy a record, sweep a segment or rebuild one small table.
 */
@ThreadSafe
final class CacheQueue implements AutoCloseable {
  private static final VarHandle RING = MethodHandles.arrayElementVarHandle(CacheSegment[].class);

  private final int segmentBytes;
  private final SpareMemory heap;
  private final TimeSource time;
  private final CacheTables tables = new CacheTables(this::segmentOf);

  // These two are written under the lock, and read without it. The ring holds the segments by
  // number.
  private volatile @Nullable CacheSegment[] ring = new CacheSegment[1];
  private volatile long bytes;

  // Guarded by this.
  private final ArrayDeque<CacheSegment> segments = new ArrayDeque<>();

  private int nextNumber;
  private int records;

  /** An empty queue that keeps segments on the heap for as long as {@code heap} has arrays. */
  CacheQueue(int segmentBytes, SpareMemory heap, TimeSource time) {
    this.heap = heap;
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

  /** Denies a record its second chance. */
  void replaced(long main, int sub) {
    try {
      long entry = bytes == 0 ? 0 : entryOf(main, sub);
      CacheSegment segment = segmentOf(entry);
      if (segment != null) {
        segment.markReplaced(CacheSlots.offset(entry));
      }
    } catch (IllegalStateException freedMeanwhile) {
      // If the record is still cached, it grows old instead.
    }
  }

  /**
   * Adds a record that fits into a segment, if there is space for it within {@code limitBytes}.
   *
   * @param mayEvict whether one segment may be swept to make space
   * @param marks whether the record survives its first sweep
   */
  synchronized void insert(
      long main, int sub, Bytes record, long limitBytes, boolean mayEvict, boolean marks) {
    int size = CacheSegment.HEADER + record.length();
    if (entryOf(main, sub) != 0) {
      return;
    }
    // The limit may have fallen by gigabytes. That excess is left to trim(), which works in steps.
    long bytesMax = Math.max(limitBytes, bytes);
    if (!newestFits(size)) {
      if (bytes + segmentBytes <= limitBytes) {
        add(newSegment(null));
      } else if (mayEvict && !segments.isEmpty()) {
        sweep(true, true);
      }
    }
    if (newestFits(size)) {
      CacheSegment newest = segments.getLast();
      int at = newest.append(main, sub, record);
      enter(newest, at);
      if (marks) {
        newest.markRead(at);
      }
    }
    while (bytes > bytesMax) {
      sweep(false, false);
    }
  }

  /**
   * Frees the oldest segment if the queue exceeds {@code limitBytes}, or sweeps it if it was
   * created before {@code nanos}. Returns whether it did either.
   */
  synchronized boolean trim(long limitBytes, long nanos) {
    boolean isDue =
        !segments.isEmpty() && (bytes > limitBytes || segments.getFirst().createdNanos - nanos < 0);
    if (isDue) {
      sweep(bytes <= limitBytes, false);
    }
    return isDue;
  }

  /** Receives records while the queue's lock is held. */
  @FunctionalInterface
  interface Receiver {
    void accept(long main, int sub, Bytes record);
  }

  /** Passes on the current records that have been read since the last call. */
  void reportReads(Receiver receiver) {
    for (CacheSegment segment : ring) {
      if (segment != null) {
        reportReads(segment, receiver);
      }
    }
  }

  private synchronized void reportReads(CacheSegment segment, Receiver receiver) {
    if (!segment.isRetired() && segment.hasBeenRead()) {
      for (int at = 0; at < segment.used(); at += segment.sizeAt(at)) {
        if (segment.isWanted(at)) {
          receiver.accept(
              segment.mainAt(at), segment.subAt(at), Objects.requireNonNull(segment.recordAt(at)));
        }
      }
      segment.forgetReads();
    }
  }

  /** Whether a third of the records have been replaced. */
  boolean isWasteful() {
    long replaced = 0;
    for (CacheSegment segment : ring) {
      replaced += segment == null ? 0 : segment.replacedRecords();
    }
    synchronized (this) {
      return 3 * replaced > records;
    }
  }

  @Override
  public synchronized void close() {
    bytes = 0;
    segments.forEach(CacheSegment::retire);
    segments.forEach(CacheSegment::free);
    segments.clear();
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

  private boolean newestFits(int size) {
    return !segments.isEmpty() && segments.getLast().fits(size);
  }

  /**
   * Removes the oldest segment. Its wanted records move to the newest segment, and then to a
   * successor, which may take over its memory.
   *
   * @param keepsMemory whether it gets a successor even if no record needs one
   */
  private void sweep(boolean keepsWanted, boolean keepsMemory) {
    CacheSegment swept = segments.removeFirst();
    swept.retire();
    RING.setRelease(ring, swept.number & (ring.length - 1), (CacheSegment) null);
    records -= swept.records();
    boolean hasSuccessor = false;
    int end = keepsWanted && swept.hasBeenRead() ? swept.used() : 0;
    for (int at = 0, size; at < end; at += size) {
      size = swept.sizeAt(at);
      if (swept.isWanted(at)) {
        // In a segment of the same age, the record would be swept again before anyone could read
        // it.
        if (!hasSuccessor && (!newestFits(size) || isOlderHalf(segments.getLast(), swept))) {
          add(newSegment(swept));
          hasSuccessor = true;
        }
        enter(segments.getLast(), segments.getLast().append(swept, at, size));
      }
    }
    if (!hasSuccessor && keepsMemory) {
      add(newSegment(swept));
    }
    tables.shrink(records);
    countBytes();
    swept.free();
  }

  private CacheSegment newSegment(@Nullable CacheSegment swept) {
    byte[] array = heap.tryAllocate(segmentBytes);
    if (array != null) {
      return new CacheSegment(nextNumber, time.nanos(), array);
    }
    return swept == null || swept.isOnHeap()
        ? new CacheSegment(nextNumber, time.nanos(), segmentBytes)
        : new CacheSegment(nextNumber, time.nanos(), swept);
  }

  private boolean isOlderHalf(CacheSegment segment, CacheSegment oldest) {
    return segment.createdNanos - oldest.createdNanos < time.nanos() - segment.createdNanos;
  }

  private void add(CacheSegment segment) {
    tables.purgeBefore(segment.number);
    nextNumber = (segment.number + 1) & CacheSlots.SEGMENT_MASK;
    if (segments.size() == ring.length) {
      @Nullable CacheSegment[] larger = new CacheSegment[2 * ring.length];
      segments.forEach(each -> larger[each.number & (larger.length - 1)] = each);
      ring = larger;
    }
    segments.addLast(segment);
    RING.setRelease(ring, segment.number & (ring.length - 1), segment);
    countBytes();
  }

  private void enter(CacheSegment segment, int at) {
    tables.enter(segment, at, ++records);
    countBytes();
  }

  private void countBytes() {
    long counted = segments.isEmpty() ? 0 : (long) segments.size() * segmentBytes + tables.bytes();
    if (counted
        != bytes) { // Each lookup reads this field, and a write evicts it from their caches.
      bytes = counted;
    }
  }
}
