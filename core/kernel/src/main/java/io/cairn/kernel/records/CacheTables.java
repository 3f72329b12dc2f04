// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import java.util.Arrays;
import java.util.Objects;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Divides the entries of a {@link CacheQueue} among small tables, so that the time to rebuild one
 * does not depend on the size of the cache.
 *
 * <p>The number of tables follows the number of records by linear hashing. A new table takes half
 * of the entries of an older one, its parent, and returns them when the cache shrinks.
 *
 * <p>Entries that point into swept segments are <em>stale</em>. They stay, because removing them
 * would cost more than all other work. New entries overwrite them, and a crowded table is rebuilt.
 *
 * <p><b>Threads.</b> Any thread may call {@link #tableOf}, and may miss an entry that is being
 * moved. The other methods need the queue's lock.
 */
final class CacheTables implements AutoCloseable {
  private static final int SLOTS_MIN = 16;

  // The bounds on the average number of records in a table.
  private static final int RECORDS_MIN = 2048;
  private static final int RECORDS_MAX = 8192;

  /** With this interval, 262,144 tables get their turn within half of the segment numbers. */
  private static final int SEGMENTS_PER_PURGE = 32;

  private final LongFunction<@Nullable CacheSegment> segmentOf;

  // Replaced under the queue's lock, and read without it.
  private volatile CacheSlots[] tables = {new CacheSlots(SLOTS_MIN)};

  private long bytes = tables[0].bytes();

  /** {@code segmentOf} returns the segment of an entry, or null if the entry is empty or stale. */
  CacheTables(LongFunction<@Nullable CacheSegment> segmentOf) {
    this.segmentOf = segmentOf;
  }

  long bytes() {
    return bytes;
  }

  CacheSlots tableOf(long hash) {
    CacheSlots[] all = tables;
    return all[indexOf(hash, all.length)];
  }

  /** Enters a record. With it, the queue has {@code records} records. */
  void enter(CacheSegment segment, int at, int records) {
    long hash = segment.hashAt(at);
    CacheSlots table = tableOf(hash);
    int i = table.home(hash);
    while (segmentOf.apply(table.get(i)) != null) {
      i = table.next(i);
    }
    table.set(i, hash, segment.number, at);
    int count = tables.length;
    if (table.isCrowded()) {
      rebuild(count, indexOf(hash, count));
    } else if (records / count > RECORDS_MAX) {
      rebuild(count + 1, parentOf(count), count);
    }
  }

  /** Frees the memory that is not needed for {@code records} records. */
  void shrink(int records) {
    for (int last = tables.length - 1; last > 0 && records / (last + 1) < RECORDS_MIN; last--) {
      rebuild(last, parentOf(last), last);
    }
    if (tables.length == 1 && records < tables[0].count() / 16) {
      rebuild(1, 0);
    }
  }

  /** Rebuilds the tables in turn, so that no stale entry lasts until its number is used again. */
  void purgeBefore(int segmentNumber) {
    int index = (segmentNumber & CacheSlots.SEGMENT_MASK / 2) / SEGMENTS_PER_PURGE;
    if (segmentNumber % SEGMENTS_PER_PURGE == 0 && index < tables.length) {
      rebuild(tables.length, index);
    }
  }

  @Override
  public void close() {
    Arrays.stream(tables).forEach(CacheSlots::close);
  }

  /** Uses the upper half of the hash, because the lower half selects the slot. */
  private static int indexOf(long hash, int count) {
    int index = (int) (hash >>> Integer.SIZE) & (2 * Integer.highestOneBit(count) - 1);
    return index < count ? index : parentOf(index);
  }

  private static int parentOf(int index) {
    return index - Integer.highestOneBit(index);
  }

  /**
   * Sets the number of tables to {@code count}, and enters the records of the tables at {@code
   * indexes} again. Those tables are then at most half full.
   */
  private void rebuild(int count, int... indexes) {
    CacheSlots[] old = tables;
    long[] entries = currentEntries(indexes);
    long[] hashes = new long[entries.length];
    Arrays.setAll(hashes, i -> hashOf(entries[i]));
    CacheSlots[] rebuilt = Arrays.copyOf(old, count);
    for (int index : indexes) {
      if (index < count) {
        long records = Arrays.stream(hashes).filter(hash -> indexOf(hash, count) == index).count();
        rebuilt[index] = emptyTable((int) records, index < old.length ? old[index] : null);
      } else {
        free(old[index]);
      }
    }
    for (int i = 0; i < entries.length; i++) {
      rebuilt[indexOf(hashes[i], count)].add(
          hashes[i], CacheSlots.segment(entries[i]), CacheSlots.offset(entries[i]));
    }
    tables = rebuilt;
  }

  private long[] currentEntries(int[] indexes) {
    long[] entries = {};
    int found = 0;
    for (int index : indexes) {
      if (index < tables.length) {
        CacheSlots table = tables[index];
        entries = Arrays.copyOf(entries, found + table.used());
        for (int i = 0; i < table.count(); i++) {
          long entry = table.get(i);
          if (segmentOf.apply(entry) != null) {
            entries[found++] = entry;
          }
        }
      }
    }
    return Arrays.copyOf(entries, found);
  }

  private long hashOf(long entry) {
    return Objects.requireNonNull(segmentOf.apply(entry)).hashAt(CacheSlots.offset(entry));
  }

  /** Reuses {@code old} if its size suits, and frees it otherwise. */
  private CacheSlots emptyTable(int records, @Nullable CacheSlots old) {
    int slots = Math.max(SLOTS_MIN, 4 * Integer.highestOneBit(records));
    if (old != null) {
      if (old.count() == slots) {
        old.clear();
        return old;
      }
      free(old);
    }
    CacheSlots table = new CacheSlots(slots);
    bytes += table.bytes();
    return table;
  }

  private void free(CacheSlots table) {
    bytes -= table.bytes();
    table.close();
  }
}
