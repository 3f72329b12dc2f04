// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import io.cairn.spi.environment.Scale;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import java.lang.foreign.Arena;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Caches records by revision. It holds records that were read from the engine or have left the
 * recent log.
 *
 * <p>Records are copied back to back into heap arrays of about 2 MiB ({@link ChunkSize}). Eviction
 * is first in, first out, with a second chance. When the budget is reached, the oldest array is
 * dropped. A record in that array is appended again if it has been read since it was written.
 * Dropped arrays are left to the garbage collector and never overwritten, so slices that were
 * returned stay valid.
 *
 * <p>If there are only writes, the cache stays within 16 MiB. It grows further, up to its budget,
 * as reads miss the cache and fetch records from the engine. So the cache grows only if reads
 * benefit from it.
 *
 * <p>The cache shrinks, down to an eighth of its budget, while other components need the heap
 * ({@link #yieldBytes}).
 *
 * <p>A table outside the heap maps a revision to the location of its record ({@link CacheSlots}).
 * Its entries are single words, so readers see either the old or the new entry, never a mixture.
 * Each record begins with its revision, which readers compare before use. Stale entries that point
 * into dropped arrays are therefore harmless. They stay in the table, because removing them one by
 * one would cost more than all the cache's other work. New entries overwrite stale entries, and a
 * table that becomes too full is rebuilt. A reader that races with a change may miss a cached
 * record, and then reads it from the engine.
 *
 * <p><b>Threads.</b> Lookups take no lock; the other methods hold a lock while one record is copied
 * or the records of one array are visited. <b>Ownership.</b> {@link #close} must follow the last
 * use.
 */
@ThreadSafe
public final class ValueCache implements AutoCloseable {

  private static final long BUDGET_MIN = 64 << 10;
  private static final long UNREAD_BYTES_MAX = 16 << 20;
  private static final int SLOTS_MIN = 512;

  /**
   * The size of a record header: main revision (8 bytes), sub-revision (4), length (4), and a read
   * flag (1).
   */
  private static final int HEADER = 17;

  private static final int AT_SUB = 8;
  private static final int AT_LENGTH = 12;
  private static final int AT_READ = 16;

  private static final byte[] DROPPED = {};

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());
  private static final VarHandle RING = MethodHandles.arrayElementVarHandle(Chunk[].class);

  /** An array of records. */
  private static final class Chunk {
    /** The chunk's sequence number, which wraps around. */
    final int number;

    /**
     * The array of records. Dropping the chunk sets this field to an empty array. The garbage
     * collector can then free the records, even if the chunk object lingers in the old generation.
     * The chunk can be dropped at any time, so a reader must read this field only once.
     */
    byte[] data;

    /** The number of bytes written to this chunk. It is guarded by the cache's lock. */
    int used;

    /** The number of records written to this chunk. It is guarded by the cache's lock. */
    int records;

    Chunk(int number, int capacity) {
      this.number = number;
      this.data = new byte[capacity];
    }
  }

  private final long budgetBytes;
  private final int chunkBytes;
  private final Arena arena = Arena.ofShared();

  /** The live chunks, indexed by chunk number modulo the array length. Written under the lock. */
  private final @Nullable Chunk[] ring;

  /** Replaced under the lock when the table grows; read by any thread. */
  private volatile CacheSlots slots;

  /**
   * The cache's current size limit: its budget minus the memory that it has yielded to other
   * components.
   */
  private long limitBytes;

  /** The total size of the records that were inserted after cache misses. */
  private long demandBytes;

  private int oldest;
  private int chunks;
  private long chunkBytesHeld;
  private int entries;

  /**
   * Creates an empty cache that uses at most {@code budgetBytes}, including its table. A budget
   * below 64 KiB is raised to 64 KiB.
   */
  public ValueCache(long budgetBytes) {
    this.budgetBytes = Math.max(Scale.bytes(BUDGET_MIN), budgetBytes);
    this.limitBytes = this.budgetBytes;
    this.chunkBytes = (int) Math.min(ChunkSize.USUAL, this.budgetBytes / 8);
    long chunksMax = this.budgetBytes / chunkBytes + 1;
    this.ring = new Chunk[Integer.highestOneBit((int) Math.min(chunksMax, 1 << 22)) * 2];
    this.slots = new CacheSlots(arena, SLOTS_MIN);
  }

  /** Returns the record of a revision, or null on a cache miss. */
  public @Nullable Bytes find(long main, int sub) {
    CacheSlots table = slots;
    long hash = CacheSlots.hash(main, sub);
    int i = table.home(hash);
    for (long entry = table.get(i); entry != 0; entry = table.get(i)) {
      Bytes record = CacheSlots.mayBe(entry, hash) ? recordAt(entry, main, sub) : null;
      if (record != null) {
        return record;
      }
      i = table.next(i);
    }
    return null;
  }

  /**
   * Looks up the first {@code count} revisions and stores their records in {@code into}. Elements
   * of {@code into} that are already set are skipped.
   *
   * <p>A lookup usually misses the CPU cache twice: in the table, and at the record. So one short
   * loop reads all the table entries, and a second loop reads the records. The processor can then
   * wait for several misses in parallel.
   */
  public void findAll(long[] mains, int[] subs, int count, @Nullable Bytes[] into) {
    CacheSlots table = slots;
    long[] candidates = new long[count];
    for (int i = 0; i < count; i++) {
      if (into[i] == null) {
        candidates[i] = table.firstCandidate(CacheSlots.hash(mains[i], subs[i]));
      }
    }
    for (int i = 0; i < count; i++) {
      if (candidates[i] != 0) {
        Bytes record = recordAt(candidates[i], mains[i], subs[i]);
        into[i] = record != null ? record : find(mains[i], subs[i]);
      }
    }
  }

  /**
   * Returns the record that {@code entry} points to if that record has the given revision.
   * Otherwise returns null.
   */
  private @Nullable Bytes recordAt(long entry, long main, int sub) {
    Chunk chunk = chunk(CacheSlots.chunk(entry));
    byte[] data = chunk == null ? DROPPED : chunk.data;
    int at = CacheSlots.offset(entry);
    if (!isAt(data, at, main, sub)) {
      return null;
    }
    if (data[at + AT_READ] == 0) {
      // A plain write is enough. If the evicting lane does not see the flag, one record is
      // evicted early.
      data[at + AT_READ] = 1;
    }
    return Bytes.of(data, at + HEADER, (int) INT.get(data, at + AT_LENGTH));
  }

  private @Nullable Chunk chunk(int number) {
    Chunk chunk = (Chunk) RING.getAcquire(ring, number & (ring.length - 1));
    return chunk != null && chunk.number == number ? chunk : null;
  }

  private static boolean isAt(byte[] data, int at, long main, int sub) {
    return at + HEADER <= data.length
        && (long) LONG.get(data, at) == main
        && (int) INT.get(data, at + AT_SUB) == sub;
  }

  /**
   * Caches a copy of a record that was read from the engine. The record is skipped if it is already
   * cached, or is larger than an eighth of the budget.
   */
  public void insert(long main, int sub, Bytes record) {
    insert(main, sub, record, true);
  }

  /** Inserts a newly written record. Unlike {@link #insert}, it does not make the cache grow. */
  public void insertWritten(long main, int sub, Bytes record) {
    insert(main, sub, record, false);
  }

  private synchronized void insert(long main, int sub, Bytes record, boolean isRead) {
    int size = HEADER + record.length();
    if (size > Math.min(budgetBytes / 8, CacheSlots.OFFSET_MAX) || isPresent(main, sub)) {
      return;
    }
    if (isRead) {
      demandBytes += size;
    }
    Chunk chunk = newest();
    if (chunk == null || chunk.used + size > chunk.data.length) {
      chunk = turn(size);
    }
    append(chunk, main, sub, record.array(), record.offset(), record.length());
  }

  /** Whether another chunk would take the cache over its size limit. */
  public synchronized boolean isFull() {
    return chunkBytesHeld + chunkBytes + slots.bytes() > limitBytes;
  }

  /**
   * Lowers the cache's size limit to leave {@code bytes} of its budget for other components. Each
   * call replaces the previous amount.
   */
  public synchronized void yieldBytes(long bytes) {
    limitBytes = Math.max(budgetBytes / 8, budgetBytes - bytes);
    dropToLimit(slots);
  }

  private void dropToLimit(CacheSlots table) {
    while (chunks > 1 && chunkBytesHeld + table.bytes() > limitBytes) {
      dropOldest().data = DROPPED;
    }
  }

  private boolean isPresent(long main, int sub) {
    long hash = CacheSlots.hash(main, sub);
    CacheSlots table = slots;
    int i = table.home(hash);
    for (long entry = table.get(i); entry != 0; entry = table.get(i)) {
      if (CacheSlots.mayBe(entry, hash) && leadsTo(entry, main, sub)) {
        return true;
      }
      i = table.next(i);
    }
    return false;
  }

  private boolean leadsTo(long entry, long main, int sub) {
    Chunk chunk = chunk(CacheSlots.chunk(entry));
    return chunk != null && isAt(chunk.data, CacheSlots.offset(entry), main, sub);
  }

  private void append(Chunk chunk, long main, int sub, byte[] source, int from, int length) {
    byte[] data = chunk.data;
    int at = chunk.used;
    LONG.set(data, at, main);
    INT.set(data, at + AT_SUB, sub);
    INT.set(data, at + AT_LENGTH, length);
    System.arraycopy(source, from, data, at + HEADER, length);
    chunk.used += HEADER + length;
    chunk.records++;
    entries++;
    CacheSlots table = slots;
    if (table.isCrowded()) {
      rebuildTable(); // The rebuild also adds the new record, which is already in its chunk.
      return;
    }
    long hash = CacheSlots.hash(main, sub);
    int i = table.home(hash);
    for (long entry = table.get(i); entry != 0 && isKept(entry); entry = table.get(i)) {
      i = table.next(i);
    }
    table.set(i, hash, chunk.number, at);
  }

  /** Whether the chunk that an entry points to is still in the cache. */
  private boolean isKept(long entry) {
    return ((CacheSlots.chunk(entry) - oldest) & CacheSlots.CHUNK_MASK) < chunks;
  }

  private @Nullable Chunk newest() {
    return chunks == 0 ? null : chunk(numberAt(chunks - 1));
  }

  private int numberAt(int i) {
    return (oldest + i) & CacheSlots.CHUNK_MASK;
  }

  /** Starts a new chunk with space for {@code size} bytes, after evicting old ones if necessary. */
  private Chunk turn(int size) {
    int capacity = size <= chunkBytes ? chunkBytes : ChunkSize.forLarge(size);
    List<Chunk> dropped = new ArrayList<>(1);
    while (chunks > 0 && !mayAdd(capacity)) {
      dropped.add(dropOldest());
    }
    Chunk fresh = new Chunk(numberAt(chunks), capacity);
    RING.setRelease(ring, fresh.number & (ring.length - 1), fresh);
    chunks++;
    chunkBytesHeld += capacity;
    // Copy recently read records from the evicted chunks, but fill at most half of the new chunk.
    // Without this limit, there would be no space for new records if all the old ones kept being
    // read.
    int room = Math.min(capacity - size, capacity / 2);
    for (Chunk chunk : dropped) {
      for (int at = 0; at < chunk.used; at += HEADER + lengthAt(chunk, at)) {
        int length = lengthAt(chunk, at);
        if (chunk.data[at + AT_READ] != 0 && fresh.used + HEADER + length <= room) {
          append(fresh, mainAt(chunk, at), subAt(chunk, at), chunk.data, at + HEADER, length);
        }
      }
      chunk.data = DROPPED;
    }
    return fresh;
  }

  private boolean mayAdd(int capacity) {
    long bytes = chunkBytesHeld + capacity;
    // The cache may grow to the number of bytes that reads have inserted, plus one eighth. The
    // extra eighth covers the unused space at the end of each array.
    boolean isOfUse = bytes <= UNREAD_BYTES_MAX || chunkBytesHeld <= demandBytes + demandBytes / 8;
    return isOfUse && bytes + slots.bytes() <= limitBytes;
  }

  /** Removes the oldest chunk from the cache; table entries that point to it become invalid. */
  private Chunk dropOldest() {
    Chunk chunk = chunk(oldest);
    if (chunk == null) {
      throw new IllegalStateException("chunk " + oldest + " is missing");
    }
    RING.setRelease(ring, oldest & (ring.length - 1), null);
    oldest = numberAt(1);
    chunks--;
    chunkBytesHeld -= chunk.data.length;
    entries -= chunk.records;
    return chunk;
  }

  /**
   * Rebuilds the table without the entries of dropped chunks. The new table is at most half full.
   * If the existing table is large enough, it is cleared and refilled. During those few
   * milliseconds, readers may miss cached records.
   */
  private void rebuildTable() {
    CacheSlots table = slots;
    int count = table.count();
    while (entries > count / 2) {
      count *= 2;
    }
    if (count == table.count()) {
      table.clear();
    } else {
      table = new CacheSlots(arena, count);
      dropToLimit(table);
    }
    for (int i = 0; i < chunks; i++) {
      Chunk chunk = chunk(numberAt(i));
      if (chunk != null) {
        for (int at = 0; at < chunk.used; at += HEADER + lengthAt(chunk, at)) {
          table.add(CacheSlots.hash(mainAt(chunk, at), subAt(chunk, at)), chunk.number, at);
        }
      }
    }
    slots = table;
  }

  private static long mainAt(Chunk chunk, int at) {
    return (long) LONG.get(chunk.data, at);
  }

  private static int subAt(Chunk chunk, int at) {
    return (int) INT.get(chunk.data, at + AT_SUB);
  }

  private static int lengthAt(Chunk chunk, int at) {
    return (int) INT.get(chunk.data, at + AT_LENGTH);
  }

  /** The upper limit of {@link #bytes}. */
  public long budgetBytes() {
    return budgetBytes;
  }

  /** Returns the cache's total memory use, both on and off the heap. */
  public synchronized long bytes() {
    return chunkBytesHeld + slots.bytes();
  }

  @Override
  public synchronized void close() {
    arena.close();
  }
}
