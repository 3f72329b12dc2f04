// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import io.cairn.spi.environment.InvariantViolation;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The table of a {@link CacheShard}: open addressing with linear probing, outside the heap.
 *
 * <p>An entry holds a record's address (never 0) and 32 bits of its {@link CacheSlots#hash}. The
 * stored hash allows the table to be resized without reading any record. As in {@link CacheSlots},
 * each probe moves to the same position in the next CPU cache line.
 *
 * <p><b>Threads.</b> Callers must hold the shard's lock.
 */
final class ShardTable implements AutoCloseable {
  static final int SLOTS_MIN = 1 << 10;

  private static final int LINE_BITS = 3;
  private static final int LINE_WORDS = 1 << LINE_BITS;

  private final Arena arena = Arena.ofShared();
  private final ByteBuffer words;
  private final int mask;
  private final int linesMask;
  private final int linesBits;
  private int entries;

  /** Creates an empty table. The number of slots must be a power of two. */
  ShardTable(int slots) {
    this.words =
        arena
            .allocate(bytesOf(slots), LINE_WORDS * Long.BYTES)
            .asByteBuffer()
            .order(ByteOrder.nativeOrder());
    this.mask = slots - 1;
    this.linesMask = mask >>> LINE_BITS;
    this.linesBits = Integer.bitCount(linesMask);
  }

  static long bytesOf(int slots) {
    return (long) slots * Long.BYTES;
  }

  int slots() {
    return mask + 1;
  }

  /** Whether the table is so full that probing becomes slow. */
  boolean isCrowded() {
    return entries >= slots() / 4 * 3;
  }

  /** Whether the table could be halved and still have plenty of free slots. */
  boolean isSparse() {
    return slots() > SLOTS_MIN && entries < slots() / 8;
  }

  /** The slot at which the search for a hash begins. */
  int home(int hash) {
    return (hash & (LINE_WORDS - 1)) << linesBits | ((hash >>> LINE_BITS) & linesMask);
  }

  int next(int slot) {
    return (slot + 1) & mask;
  }

  /** Returns the entry in a slot, or 0 if the slot is empty. */
  long get(int slot) {
    return words.getLong(offset(slot));
  }

  static int hash(long entry) {
    return (int) (entry >>> Integer.SIZE);
  }

  static int place(long entry) {
    return (int) entry;
  }

  void add(int hash, int place) {
    int slot = home(hash);
    while (get(slot) != 0) {
      slot = next(slot);
    }
    set(slot, entry(hash, place));
    entries++;
  }

  /** Changes the address of a record that is in the table. */
  void move(int hash, int from, int to) {
    set(slotOf(hash, from), entry(hash, to));
  }

  /** Removes a record that is in the table, and closes the gap in the probe sequence. */
  void remove(int hash, int place) {
    int gap = slotOf(hash, place);
    for (int slot = next(gap); get(slot) != 0; slot = next(slot)) {
      long entry = get(slot);
      if (((slot - home(hash(entry))) & mask) >= ((slot - gap) & mask)) {
        set(gap, entry);
        gap = slot;
      }
    }
    set(gap, 0);
    entries--;
  }

  /**
   * Copies the entries into a new table with {@code slots} slots, closes this table, and returns
   * the new table.
   */
  ShardTable resize(int slots) {
    ShardTable resized = new ShardTable(slots);
    for (int at = 0; at < words.capacity(); at += Long.BYTES) {
      long entry = words.getLong(at);
      if (entry != 0) {
        resized.add(hash(entry), place(entry));
      }
    }
    close();
    return resized;
  }

  @Override
  public void close() {
    arena.close();
  }

  private int slotOf(int hash, int place) {
    long wanted = entry(hash, place);
    int slot = home(hash);
    for (long entry = get(slot); entry != wanted; entry = get(slot)) {
      InvariantViolation.check(entry != 0, "every cached record is in the table");
      slot = next(slot);
    }
    return slot;
  }

  private static long entry(int hash, int place) {
    return (long) hash << Integer.SIZE | Integer.toUnsignedLong(place);
  }

  private void set(int slot, long entry) {
    words.putLong(offset(slot), entry);
  }

  private int offset(int slot) {
    return ((slot & linesMask) << LINE_BITS | slot >>> linesBits) * Long.BYTES;
  }
}
