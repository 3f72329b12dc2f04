// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import io.cairn.spi.environment.Scale;
import io.cairn.spi.store.Bytes;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A 1 MiB block of off-heap memory that holds records of a {@link CacheShard}, back to back. A
 * record has its main revision (8 bytes), its sub revision (4), its length (4), then its bytes,
 * padded to a multiple of eight. The upper bits of the sub revision and the length are flags.
 *
 * <p><b>Threads.</b> Callers must hold the shard's lock.
 */
final class CacheSegment implements AutoCloseable {
  static final int BYTES = 1 << 20;

  private static final int ALIGNMENT_BITS = 3;
  private static final int OFFSET_BITS = 17;
  private static final int AT_SUB = 8;
  private static final int AT_LENGTH = 12;
  private static final int HEADER = 16;
  private static final int WAS_READ = 1 << 30;
  private static final int IS_NEW = 1 << 29;

  /** This flag is not in the word of the length, because readers write that word concurrently. */
  private static final int IS_REPLACED = 1 << 31;

  private final Arena arena = Arena.ofShared();
  private final ByteBuffer bytes =
      arena.allocate(Scale.bytes(BYTES), Long.BYTES).asByteBuffer().order(ByteOrder.nativeOrder());

  private int number;
  private int used;
  private int replacedBytes;
  private long writtenNanos;

  /**
   * Returns the space that a record of {@code length} bytes occupies, including its header and
   * padding.
   */
  static int sizeOf(int length) {
    return (HEADER + length + Long.BYTES - 1) & -Long.BYTES;
  }

  /** Extracts the segment number from the record address {@code place}. */
  static int numberOf(int place) {
    return place >>> OFFSET_BITS;
  }

  /** Extracts the offset within the segment from the record address {@code place}. */
  static int offsetOf(int place) {
    return (place & ((1 << OFFSET_BITS) - 1)) << ALIGNMENT_BITS;
  }

  /**
   * Converts an offset in this segment to a record address. The address has 32 bits, is unique
   * within the shard, and is never 0.
   */
  int place(int at) {
    return number << OFFSET_BITS | at >>> ALIGNMENT_BITS;
  }

  int number() {
    return number;
  }

  /**
   * Assigns a number to this empty segment. Segment numbers within a shard range from 1 to 32,767.
   */
  void assign(int number) {
    this.number = number;
  }

  /** The offset after the last record. */
  int used() {
    return used;
  }

  boolean hasRoom(int size) {
    return used + size <= bytes.capacity();
  }

  /** When the last record was written. */
  long writtenNanos() {
    return writtenNanos;
  }

  /** Marks the whole segment as free. The records stay readable until they are overwritten. */
  void rewind() {
    used = 0;
    replacedBytes = 0;
  }

  boolean holds(int at, long main, int sub) {
    return bytes.getLong(at) == main && subAt(at) == sub;
  }

  int hashAt(int at) {
    return (int) CacheSlots.hash(bytes.getLong(at), subAt(at));
  }

  int sizeAt(int at) {
    return sizeOf(lengthAt(at));
  }

  boolean wasRead(int at) {
    return (bytes.getInt(at + AT_LENGTH) & WAS_READ) != 0;
  }

  /** Whether the record has been neither read nor moved. */
  boolean isNew(int at) {
    return (bytes.getInt(at + AT_LENGTH) & IS_NEW) != 0;
  }

  boolean isReplaced(int at) {
    return (bytes.getInt(at + AT_SUB) & IS_REPLACED) != 0;
  }

  /** Only one thread calls this method, so the read lock is enough. */
  void markReplaced(int at) {
    bytes.putInt(at + AT_SUB, subAt(at) | IS_REPLACED);
    replacedBytes += sizeAt(at);
  }

  /** Whether a sweep would copy at most three bytes for each byte that it frees. */
  boolean isWasteful() {
    return replacedBytes >= bytes.capacity() / 4;
  }

  /**
   * Returns a copy of the record, and marks the record as read. Concurrent readers do not conflict,
   * because they all set the flag to the same value.
   */
  Bytes read(int at) {
    int length = lengthAt(at);
    if (!wasRead(at)) {
      bytes.putInt(at + AT_LENGTH, length | WAS_READ);
    }
    byte[] record = new byte[length];
    bytes.get(at + HEADER, record);
    return Bytes.of(record);
  }

  /** Appends a record, and returns its address in the shard. */
  int append(long main, int sub, Bytes record, long nowNanos) {
    int at = reserve(sizeOf(record.length()), nowNanos);
    bytes.putLong(at, main);
    bytes.putInt(at + AT_SUB, sub);
    bytes.putInt(at + AT_LENGTH, record.length() | IS_NEW);
    bytes.put(at + HEADER, record.array(), record.offset(), record.length());
    return place(at);
  }

  /**
   * Appends a copy of a record from {@code source}, and marks the copy as unread. The source may be
   * this segment.
   */
  int append(CacheSegment source, int from, long nowNanos) {
    int length = source.lengthAt(from);
    int at = reserve(sizeOf(length), nowNanos);
    bytes.put(at, source.bytes, from, HEADER + length);
    bytes.putInt(at + AT_LENGTH, length);
    return place(at);
  }

  @Override
  public void close() {
    arena.close();
  }

  private int reserve(int size, long nowNanos) {
    int at = used;
    used += size;
    writtenNanos = nowNanos;
    return at;
  }

  private int lengthAt(int at) {
    return bytes.getInt(at + AT_LENGTH) & ~(WAS_READ | IS_NEW);
  }

  private int subAt(int at) {
    return bytes.getInt(at + AT_SUB) & ~IS_REPLACED;
  }
}
