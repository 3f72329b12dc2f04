// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import java.lang.foreign.Arena;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A block of memory with records of a {@link CacheQueue}, back to back. A record has its main
 * revision (8 bytes), its sub revision (4), its length (4), and its bytes.
 *
 * <p>A replaced record is <em>waste</em>, unless it was stored because it is still read. It is then
 * <em>history</em>.
 *
 * <p><b>Threads.</b> Readers take no lock. A segment only grows until it is retired. An array on
 * the heap is never reused, so readers get slices of it. Memory outside the heap passes to another
 * segment. A reader therefore copies from it first, and discards the copy if the segment has been
 * retired.
 */
@ThreadSafe
final class CacheSegment {
  static final int HEADER = 16;

  private static final int AT_SUB = 8;
  private static final int AT_LENGTH = 12;

  /** A mark covers 32 bytes, and no record takes less. */
  private static final int MARK_BITS = 5;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());

  final int number;
  final long createdNanos;

  private final ByteBuffer bytes;

  /** Null outside the heap. Calls on two kinds of buffer would be slow for readers. */
  private final byte @Nullable [] array;

  // Any thread changes these two with plain writes. A lost write evicts one record, or moves the
  // segment, early or late.
  private final long[] read;
  private long servedBytes;

  // Guarded by the queue's lock.
  private final long[] replaced;
  private int used;
  private int records;
  private int wasteBytes;
  private int wasteRecords;
  private boolean hasHistory;

  /** Null if the memory is on the heap, or has passed to another segment. */
  private @Nullable Arena arena;

  private volatile boolean isRetired;

  CacheSegment(int number, long nowNanos, byte[] array) {
    this(number, nowNanos, null, ByteBuffer.wrap(array), array);
  }

  @SuppressWarnings("MustBeClosedChecker") // The segment owns the arena.
  CacheSegment(int number, long nowNanos, int capacity) {
    this(number, nowNanos, Arena.ofShared(), capacity);
  }

  /** Takes over the memory of a retired segment. */
  CacheSegment(int number, long nowNanos, CacheSegment retired) {
    this(number, nowNanos, retired.arena, retired.bytes, null);
    retired.arena = null;
  }

  private CacheSegment(int number, long nowNanos, Arena arena, int capacity) {
    this(number, nowNanos, arena, arena.allocate(capacity).asByteBuffer(), null);
  }

  private CacheSegment(
      int number, long nowNanos, @Nullable Arena arena, ByteBuffer bytes, byte @Nullable [] array) {
    this.number = number;
    this.createdNanos = nowNanos;
    this.arena = arena;
    this.array = array;
    this.bytes = bytes.order(ByteOrder.nativeOrder());
    this.read = new long[wordOf(bytes.capacity()) + 1];
    this.replaced = new long[read.length];
  }

  /** The bytes that a record takes in a segment. */
  static int sizeOf(Bytes record) {
    return sizeOf(record.length());
  }

  private static int sizeOf(int length) {
    return Math.max(HEADER + length, 1 << MARK_BITS);
  }

  /** A copy that can take this segment's place: in {@code heap}, or else outside the heap. */
  CacheSegment copyTo(byte @Nullable [] heap) {
    CacheSegment copy =
        heap == null
            ? new CacheSegment(number, createdNanos, capacity())
            : new CacheSegment(number, createdNanos, heap);
    copy.bytes.put(0, bytes, 0, used);
    System.arraycopy(read, 0, copy.read, 0, read.length);
    System.arraycopy(replaced, 0, copy.replaced, 0, replaced.length);
    copy.servedBytes = servedBytes;
    copy.used = used;
    copy.records = records;
    copy.wasteBytes = wasteBytes;
    copy.wasteRecords = wasteRecords;
    copy.hasHistory = hasHistory;
    return copy;
  }

  int capacity() {
    return bytes.capacity();
  }

  boolean isOnHeap() {
    return array != null;
  }

  int used() {
    return used;
  }

  int records() {
    return records;
  }

  boolean fits(int size) {
    return used + size <= bytes.capacity();
  }

  boolean holds(int at, long main, int sub) {
    return at + HEADER <= bytes.capacity() && mainAt(at) == main && subAt(at) == sub;
  }

  long mainAt(int at) {
    return array != null ? (long) LONG.get(array, at) : bytes.getLong(at);
  }

  int subAt(int at) {
    return intAt(at + AT_SUB);
  }

  long hashAt(int at) {
    return CacheSlots.hash(mainAt(at), subAt(at));
  }

  int sizeAt(int at) {
    return sizeOf(intAt(at + AT_LENGTH));
  }

  /** Returns a record, or null if it may have been overwritten. */
  @Nullable Bytes recordAt(int at) {
    int length = intAt(at + AT_LENGTH);
    if (length < 0 || length > bytes.capacity() - at - HEADER) {
      return null;
    }
    // The count has a ceiling, so that the readers of a busy segment seldom write.
    if (servedBytes < 2L * bytes.capacity()) {
      servedBytes += length;
    }
    if (array != null) {
      return Bytes.of(array, at + HEADER, length);
    }
    byte[] record = new byte[length];
    bytes.get(at + HEADER, record);
    VarHandle.acquireFence();
    return isRetired ? null : Bytes.of(record);
  }

  void markRead(int at) {
    if (!has(read, at)) {
      read[wordOf(at)] |= bitOf(at);
    }
  }

  /** Whether readers take the segment's size about every three seconds. One scan is too little. */
  boolean isHot() {
    return servedBytes >= 3L * capacity() / 2;
  }

  /** Whether the segment has had no reader for about a minute. */
  boolean isCold() {
    return servedBytes == 0;
  }

  /** Lets earlier reads count less. It is called once a second. */
  void cool() {
    servedBytes = servedBytes * 3 / 4;
  }

  /** Turns a current record into waste. Only a later read can save it. */
  void markReplaced(int at) {
    if (!isReplaced(at)) {
      replaced[wordOf(at)] |= bitOf(at);
      read[wordOf(at)] &= ~bitOf(at);
      wasteBytes += sizeAt(at);
      wasteRecords++;
    }
  }

  /** Turns all records into waste. Nothing may be appended afterwards. */
  void markAllReplaced() {
    Arrays.fill(replaced, -1);
    Arrays.fill(read, 0);
    wasteBytes = used;
    wasteRecords = records;
  }

  void markHistory(int at) {
    replaced[wordOf(at)] |= bitOf(at);
    hasHistory = true;
  }

  boolean isRead(int at) {
    return has(read, at);
  }

  boolean isReplaced(int at) {
    return has(replaced, at);
  }

  boolean hasHistory() {
    return hasHistory;
  }

  boolean hasBeenRead() {
    return Arrays.stream(read).anyMatch(marks -> marks != 0);
  }

  int wasteRecords() {
    return wasteRecords;
  }

  int wasteBytes() {
    return wasteBytes;
  }

  /** Appends a record, and returns its offset. */
  int append(long main, int sub, Bytes record) {
    int at = reserve(sizeOf(record));
    bytes
        .putLong(at, main)
        .putInt(at + AT_SUB, sub)
        .putInt(at + AT_LENGTH, record.length())
        .put(at + HEADER, record.array(), record.offset(), record.length());
    return at;
  }

  /**
   * Appends a record of a retired segment, which may share this one's memory. Returns its offset.
   */
  int append(CacheSegment source, int from, int size) {
    int at = reserve(size);
    bytes.put(at, source.bytes, from, size);
    return at;
  }

  void retire() {
    isRetired = true;
    VarHandle.storeStoreFence();
  }

  /** Frees the memory. A reader that still uses it gets an {@link IllegalStateException}. */
  void free() {
    if (arena != null) {
      arena.close();
    }
  }

  private int intAt(int at) {
    return array != null ? (int) INT.get(array, at) : bytes.getInt(at);
  }

  private int reserve(int size) {
    records++;
    used += size;
    return used - size;
  }

  private static boolean has(long[] marks, int at) {
    return (marks[wordOf(at)] & bitOf(at)) != 0;
  }

  private static int wordOf(int at) {
    return (at >>> MARK_BITS) / Long.SIZE;
  }

  private static long bitOf(int at) {
    return 1L << (at >>> MARK_BITS);
  }
}
