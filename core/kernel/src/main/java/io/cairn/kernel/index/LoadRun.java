// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import io.cairn.internal.Scale;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyValue;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Holds the records that a bulk load has collected in revision order, and sorts them by key.
 *
 * <p>Keys are sorted by their bytes from the left, eight at a time, after the common prefix. A
 * radix sort treats each group of eight bytes as a number. The sort is stable, so the records of
 * one key stay in revision order. Keys that agree in all eight bytes are sorted by the next eight.
 */
final class LoadRun {

  /**
   * The maximum number of records in a sorted run. A full run takes about 5 MB of arrays. Heap
   * pages that are used during startup stay resident afterwards, so larger runs would permanently
   * increase the memory use of the process.
   */
  static final int RECORDS_MAX = 1 << 16;

  private static final int KEY_BYTES_MAX = 8 << 20;
  private static final int INSERTION_SORT_MAX = 48;
  private static final int DIGIT = Long.BYTES;

  /**
   * The recursion depth at which the radix sort falls back to comparing whole keys. If keys are
   * prefixes of each other, the sort recurses once for every eight bytes of key. Without this
   * limit, long keys could overflow the thread's small stack.
   */
  private static final int LEVELS_MAX = 64;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  int count;
  byte[] keys = new byte[1 << 16];
  private int keyBytes;
  int[] at = new int[1024];
  int[] length = new int[1024];
  long[] create = new long[1024];
  long[] mod = new long[1024];
  long[] version = new long[1024];
  int[] sub = new int[1024];
  int[] valueLength = new int[1024];
  long[] lease = new long[1024];

  /** The records in key order, after {@link #sort}. */
  int[] order = {};

  private long[] digits = {};
  private long[] otherDigits = {};
  private int[] otherOrder = {};

  boolean isFull(int nextKey) {
    return count == Scale.count(RECORDS_MAX) || (count > 0 && keyBytes + nextKey > KEY_BYTES_MAX);
  }

  /** Adds a record. A tombstone has version 0. */
  void add(KeyValue kv, long created, long main, int subRevision) {
    Bytes key = kv.key();
    if (count == at.length) {
      grow();
    }
    int size = key.length();
    if (keyBytes + size > keys.length) {
      keys = Arrays.copyOf(keys, Math.max(keyBytes + size, keys.length * 2));
    }
    key.copyTo(keys, keyBytes);
    at[count] = keyBytes;
    length[count] = size;
    create[count] = created;
    mod[count] = main;
    version[count] = kv.version();
    sub[count] = subRevision;
    lease[count] = kv.lease();
    valueLength[count] = kv.value().length();
    keyBytes += size;
    count++;
  }

  void clear() {
    count = 0;
    keyBytes = 0;
  }

  private void grow() {
    int size = count * 2;
    at = Arrays.copyOf(at, size);
    length = Arrays.copyOf(length, size);
    create = Arrays.copyOf(create, size);
    mod = Arrays.copyOf(mod, size);
    version = Arrays.copyOf(version, size);
    sub = Arrays.copyOf(sub, size);
    valueLength = Arrays.copyOf(valueLength, size);
    lease = Arrays.copyOf(lease, size);
  }

  void copyColumns(int record, PageRows target, int i, int link) {
    target.setColumns(
        i,
        create[record],
        mod[record],
        version[record],
        sub[record],
        valueLength[record],
        lease[record],
        link);
  }

  boolean sameKey(int i, int j) {
    return length[i] == length[j]
        && Arrays.equals(keys, at[i], at[i] + length[i], keys, at[j], at[j] + length[j]);
  }

  void sort() {
    if (order.length < count) {
      order = new int[count];
      otherOrder = new int[count];
      digits = new long[count];
      otherDigits = new long[count];
    }
    for (int i = 0; i < count; i++) {
      order[i] = i;
    }
    sort(0, count, 0, 0);
  }

  /** The length of the keys' common prefix, which is known to be at least {@code depth}. */
  private int commonPrefix(int from, int to, int depth) {
    int first = order[from];
    int common = length[first];
    for (int i = from + 1; i < to && common > depth; i++) {
      int other = order[i];
      int end = Math.min(common, length[other]);
      int differs =
          Arrays.mismatch(
              keys, at[first] + depth, at[first] + end, keys, at[other] + depth, at[other] + end);
      common = differs < 0 ? end : depth + differs;
    }
    return common;
  }

  /** Sorts records whose keys share their first {@code known} bytes. */
  private void sort(int from, int to, int known, int level) {
    if (to - from <= INSERTION_SORT_MAX) {
      insertionSort(from, to, known);
      return;
    }
    if (level == LEVELS_MAX) {
      sortByComparing(from, to, known);
      return;
    }
    // Skip the common prefix. Otherwise many long keys with a long common prefix would cause very
    // deep recursion.
    int depth = commonPrefix(from, to, known);
    for (int i = from; i < to; i++) {
      digits[i] = digit(order[i], depth);
    }
    radixSort(from, to);
    for (int start = from; start < to; ) {
      int stop = endOfEqualDigits(start, to);
      if (stop - start > 1) {
        sortEqualDigits(start, stop, depth, level + 1);
      }
      start = stop;
    }
  }

  private int endOfEqualDigits(int from, int to) {
    long digit = digits[from];
    int end = from + 1;
    while (end < to && digits[end] == digit) {
      end++;
    }
    return end;
  }

  /**
   * Sorts records whose keys have the same eight bytes at offset {@code depth}. Bytes past the end
   * of a key count as zeros. Keys that end within these eight bytes come first.
   */
  private void sortEqualDigits(int from, int to, int depth, int level) {
    boolean goesOn = false;
    boolean ends = false;
    for (int i = from; i < to; i++) {
      boolean longer = length[order[i]] > depth + DIGIT;
      goesOn |= longer;
      ends |= !longer;
    }
    if (!goesOn) {
      sortByLength(from, to);
      return;
    }
    if (!ends) {
      sort(from, to, depth + DIGIT, level);
      return;
    }
    int next = from;
    int others = 0;
    for (int i = from; i < to; i++) {
      if (length[order[i]] > depth + DIGIT) {
        otherOrder[others++] = order[i];
      } else {
        order[next++] = order[i];
      }
    }
    System.arraycopy(otherOrder, 0, order, next, others);
    sortByLength(from, next);
    sort(next, to, depth + DIGIT, level);
  }

  private long digit(int record, int depth) {
    int left = length[record] - depth;
    int from = at[record] + depth;
    if (left >= DIGIT) {
      return (long) LONG.get(keys, from);
    }
    long digit = 0;
    for (int i = 0; i < left; i++) {
      digit |= (keys[from + i] & 0xffL) << (56 - 8 * i);
    }
    return digit;
  }

  /** Sorts {@link #digits} and {@link #order} together, least significant byte first. */
  private void radixSort(int from, int to) {
    long and = -1;
    long or = 0;
    for (int i = from; i < to; i++) {
      and &= digits[i];
      or |= digits[i];
    }
    long differs = and ^ or;
    int[] counts = new int[257];
    for (int shift = 0; shift < 64; shift += 8) {
      if ((differs >>> shift & 0xff) == 0) {
        continue;
      }
      Arrays.fill(counts, 0);
      count(from, to, shift, counts);
      for (int i = 0; i < 256; i++) {
        counts[i + 1] += counts[i];
      }
      distribute(from, to, shift, counts);
      System.arraycopy(otherDigits, from, digits, from, to - from);
      System.arraycopy(otherOrder, from, order, from, to - from);
    }
  }

  // Each loop of the radix sort is a separate method. If the loops shared a method, the JIT
  // compiler would recompile the whole method each time another loop became hot (on-stack
  // replacement).

  private void count(int from, int to, int shift, int[] counts) {
    for (int i = from; i < to; i++) {
      counts[(int) (digits[i] >>> shift & 0xff) + 1]++;
    }
  }

  /**
   * Copies each digit to its sorted position: after all smaller digits, and after all equal digits
   * that came earlier.
   */
  private void distribute(int from, int to, int shift, int[] starts) {
    for (int i = from; i < to; i++) {
      int target = from + starts[(int) (digits[i] >>> shift & 0xff)]++;
      otherDigits[target] = digits[i];
      otherOrder[target] = order[i];
    }
  }

  /**
   * Performs a stable comparison sort. It is used deep in the recursion, where only a few long keys
   * remain.
   */
  private void sortByComparing(int from, int to, int depth) {
    Integer[] records = new Integer[to - from];
    for (int i = from; i < to; i++) {
      records[i - from] = order[i];
    }
    Arrays.sort(records, (i, j) -> compare(i, j, depth));
    for (int i = from; i < to; i++) {
      order[i] = records[i - from];
    }
  }

  private void insertionSort(int from, int to, int depth) {
    for (int i = from + 1; i < to; i++) {
      int record = order[i];
      int j = i - 1;
      while (j >= from && compare(order[j], record, depth) > 0) {
        order[j + 1] = order[j];
        j--;
      }
      order[j + 1] = record;
    }
  }

  /**
   * Stably sorts records by key length. The keys must be prefixes of one another, such as "a", "ab"
   * and "abc". The sort makes one pass for each length, or no pass if all lengths are equal. At
   * most nine lengths occur, so the sort takes linear time.
   */
  private void sortByLength(int from, int to) {
    int shortest = Integer.MAX_VALUE;
    int longest = 0;
    for (int i = from; i < to; i++) {
      shortest = Math.min(shortest, length[order[i]]);
      longest = Math.max(longest, length[order[i]]);
    }
    if (shortest == longest) {
      return;
    }
    int next = 0;
    for (int size = shortest; size <= longest; size++) {
      for (int i = from; i < to; i++) {
        if (length[order[i]] == size) {
          otherOrder[next++] = order[i];
        }
      }
    }
    System.arraycopy(otherOrder, 0, order, from, to - from);
  }

  private int compare(int i, int j, int depth) {
    return Arrays.compareUnsigned(
        keys, at[i] + depth, at[i] + length[i], keys, at[j] + depth, at[j] + length[j]);
  }
}
