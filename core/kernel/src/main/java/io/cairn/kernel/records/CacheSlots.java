// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.cairn.internal.Scale;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;

/**
 * One of the {@link CacheTables}: open addressing with linear probing over words outside the heap.
 *
 * <p>An entry is one word: an in-use bit and 15 bits of the hash, the number of a segment (24
 * bits), the offset in that segment (24 bits). 0 means empty. Entries are never removed. An entry
 * that points to a dropped segment is skipped, and overwritten when a new entry needs its slot.
 * Only one thread writes at a time, and readers read whole words.
 *
 * <p>Eight consecutive revisions have their home slots in one CPU cache line, and probing goes from
 * line to line. So a flush or a range over consecutive records has one cache miss per eight
 * records.
 */
final class CacheSlots implements AutoCloseable {

  static final int SEGMENT_MASK = 0xff_ffff;
  private static final int OFFSET_MAX = 0xff_ffff;

  private static final int LINE_BITS = 3;
  private static final int LINE_WORDS = 1 << LINE_BITS;
  private static final int IN_LINE = LINE_WORDS - 1;
  private static final long MARK = 1L << 63;
  private static final long HASH_BITS = 0xffffL << 48;
  private static final VarHandle WORD = JAVA_LONG.varHandle();

  private final Arena arena = Arena.ofShared();
  private final MemorySegment words;
  private final int mask;

  /** The number of occupied slots. Only the writer accesses this field. */
  private int used;

  /** Creates an empty table with {@code count} slots. The count must be a power of two. */
  CacheSlots(int count) {
    this.words = arena.allocate((long) count * Long.BYTES, LINE_WORDS * Long.BYTES);
    this.mask = count - 1;
  }

  int count() {
    return mask + 1;
  }

  int used() {
    return used;
  }

  /** Whether the table is so full that probing becomes slow. */
  boolean isCrowded() {
    return used > count() / 4 * 3L;
  }

  long bytes() {
    return words.byteSize();
  }

  static long hash(long main, int sub) {
    return mix(Scale.hashed(main), Scale.hashed(sub));
  }

  private static long mix(long main, long sub) {
    long h = (main >>> LINE_BITS) * 0x9e37_79b9_7f4a_7c15L + sub * 0xc2b2_ae3d_27d4_eb4fL;
    h = (h ^ (h >>> 32)) * 0xd6e8_feb8_6659_fd93L;
    h ^= h >>> 32;
    // Choose the slot within the cache line from the hash as well as the revision. With the
    // revision alone, revisions 0, 8, 16 and so on would all map to the first slot of a line.
    return (h & ~IN_LINE) | ((h + main) & IN_LINE);
  }

  int home(long hash) {
    return (int) hash & mask;
  }

  /**
   * Returns the next slot to probe, which is one cache line further on. At the end of the table,
   * probing wraps around and shifts by one slot. With 16 slots, the order is 0, 8, 1, 9, 2, and so
   * on.
   */
  int next(int i) {
    int next = i + LINE_WORDS;
    return next <= mask ? next : (next + 1) & IN_LINE;
  }

  /**
   * Reads an entry with acquire semantics, so the caller sees everything that was written before
   * the entry was stored.
   */
  long get(int i) {
    return (long) WORD.getAcquire(words, (long) i * Long.BYTES);
  }

  /** Returns the first entry whose hash bits match {@code hash}, or 0 if there is none. */
  long firstCandidate(long hash) {
    for (int i = home(hash); ; i = next(i)) {
      long entry = get(i);
      if (entry == 0 || mayBe(entry, hash)) {
        return entry;
      }
    }
  }

  /** Whether the hash bits in the entry match {@code hash}. */
  static boolean mayBe(long entry, long hash) {
    return (entry & HASH_BITS) == (MARK | (hash & HASH_BITS));
  }

  static int segment(long entry) {
    return (int) (entry >>> 24) & SEGMENT_MASK;
  }

  static int offset(long entry) {
    return (int) entry & OFFSET_MAX;
  }

  /** Stores an entry in slot {@code i}. The slot must be empty or point to a dropped segment. */
  void set(int i, long hash, int segment, int offset) {
    if (get(i) == 0) {
      used++;
    }
    long entry = MARK | (hash & HASH_BITS) | (long) segment << 24 | offset;
    WORD.setRelease(words, (long) i * Long.BYTES, entry);
  }

  /**
   * Adds an entry in the first empty slot. The table must not contain entries that point to dropped
   * segments.
   */
  void add(long hash, int segment, int offset) {
    int i = home(hash);
    while (get(i) != 0) {
      i = next(i);
    }
    set(i, hash, segment, offset);
  }

  void clear() {
    words.fill((byte) 0);
    used = 0;
  }

  @Override
  public void close() {
    arena.close();
  }
}
