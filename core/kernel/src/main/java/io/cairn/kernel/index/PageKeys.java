// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import static java.nio.ByteOrder.BIG_ENDIAN;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/** Accesses the keys of a page. {@link Page} describes the layout. */
final class PageKeys {
  private static final VarHandle ARRAY_INT_SORTED =
      MethodHandles.byteArrayViewVarHandle(int[].class, BIG_ENDIAN);
  private static final VarHandle ARRAY_LONG_SORTED =
      MethodHandles.byteArrayViewVarHandle(long[].class, BIG_ENDIAN);

  private PageKeys() {}

  /**
   * Returns the length of a row's key, excluding the page's common prefix and any overflow tail.
   */
  static int suffixLength(PageMemory s, long row) {
    return s.getShort(row + Page.AT_KEY_LENGTH) & (Page.TAIL_MARK - 1);
  }

  static boolean hasTail(PageMemory s, long row) {
    return (s.getShort(row + Page.AT_KEY_LENGTH) & Page.TAIL_MARK) != 0;
  }

  /** Returns the first overflow page of a row's key, or 0 if the key has no tail. */
  static int tailPage(PageMemory s, long b, long row) {
    return hasTail(s, row) ? s.getInt(tailLink(s, b, row)) : 0;
  }

  static void setTailPage(PageMemory s, long b, long row, int page) {
    s.setInt(tailLink(s, b, row), page);
  }

  static int tailLength(PageMemory s, long b, long row) {
    return hasTail(s, row) ? s.getInt(tailLink(s, b, row) + 4) : 0;
  }

  private static long tailLink(PageMemory s, long b, long row) {
    return b + (s.getShort(row + Page.AT_KEY_HEAP) & 0xffff) + suffixLength(s, row) - Page.START;
  }

  static void readPrefix(PageMemory s, long b, byte[] target, int at) {
    int length = Page.prefixLength(s, b);
    s.read(b + Page.HEAP_END - length, target, at, length);
  }

  /**
   * Copies a row's key into {@code target}, excluding the page's common prefix and any overflow
   * tail.
   */
  static void readSuffix(PageMemory s, long b, long row, byte[] target, int at) {
    int length = suffixLength(s, row);
    if (length >= Page.START) {
      ARRAY_INT_SORTED.set(target, at, s.getSortedInt(row));
      s.read(
          b + (s.getShort(row + Page.AT_KEY_HEAP) & 0xffff),
          target,
          at + Page.START,
          length - Page.START);
    } else {
      int start = s.getSortedInt(row);
      for (int i = 0; i < length; i++) {
        target[at + i] = (byte) (start >>> (24 - 8 * i));
      }
    }
  }

  /**
   * Returns the space that a key needs in the page's key heap. {@code suffix} is the key's length,
   * excluding the common prefix and any overflow tail.
   */
  static int heapNeed(int suffix, boolean tail) {
    return Math.max(0, suffix - Page.START) + (tail ? Page.TAIL_LINK : 0);
  }

  /**
   * Whether the key can be inserted into the page: the key must begin with the page's prefix, and
   * the page must have enough free space.
   */
  static boolean takes(PageMemory s, long b, byte[] key, int at, int headLength, boolean tail) {
    int prefix = Page.prefixLength(s, b);
    if (headLength < prefix || compare(key, at, s, b + Page.HEAP_END - prefix, prefix) != 0) {
      return false;
    }
    int need = Page.rowSize(s, b) + heapNeed(headLength - prefix, tail);
    return Page.used(s, b) + need <= Page.CAPACITY;
  }

  /**
   * Inserts row {@code i} and writes its key, which is given without the prefix. The caller writes
   * the columns.
   */
  static long insert(
      PageMemory s, long b, int i, byte[] key, int at, int length, int tailPage, int tailLength) {
    int count = Page.count(s, b);
    int size = Page.rowSize(s, b);
    long row = b + Page.HEADER + (long) i * size;
    if (i < count) {
      s.copy(row, s, row + size, (count - i) * size);
    }
    s.setSortedInt(row, start(key, at, length));
    int heap = Page.heap(s, b) - heapNeed(length, tailPage != 0);
    s.setShort(row + Page.AT_KEY_HEAP, (short) heap);
    s.setShort(
        row + Page.AT_KEY_LENGTH, (short) (tailPage != 0 ? length | Page.TAIL_MARK : length));
    if (length > Page.START) {
      s.write(b + heap, key, at + Page.START, length - Page.START);
    }
    if (tailPage != 0) {
      s.setInt(b + heap + length - Page.START, tailPage);
      s.setInt(b + heap + length - Page.START + 4, tailLength);
    }
    s.setShort(b + Page.AT_HEAP, (short) heap);
    s.setShort(b + Page.AT_COUNT, (short) (count + 1));
    return row;
  }

  /**
   * Finds a key.
   *
   * @return the key's row number. If the key is absent, the result is {@code -row - 1}, where
   *     {@code row} is the insertion point. The first row of an inner page has no key and is not
   *     considered.
   */
  static int find(PageSlab slab, PageMemory s, long b, byte[] key, int at, int length) {
    int low = Page.isInner(s, b) ? 1 : 0;
    int high = Page.count(s, b) - 1;
    int prefix = Page.prefixLength(s, b);
    if (prefix > 0) {
      int compared = compare(key, at, s, b + Page.HEAP_END - prefix, Math.min(prefix, length));
      if (compared > 0) {
        return -high - 2;
      }
      if (compared < 0 || length < prefix) {
        return -low - 1;
      }
    }
    int from = at + prefix;
    int rest = length - prefix;
    int start = start(key, from, rest) ^ Integer.MIN_VALUE;
    int size = Page.rowSize(s, b);
    while (low <= high) {
      int middle = (low + high) >>> 1;
      long row = b + Page.HEADER + (long) middle * size;
      int compared = Integer.compare(start, s.getSortedInt(row) ^ Integer.MIN_VALUE);
      if (compared == 0) {
        compared = compareAfterStart(slab, s, b, row, key, from, rest);
      }
      if (compared == 0) {
        return middle;
      }
      if (compared < 0) {
        high = middle - 1;
      } else {
        low = middle + 1;
      }
    }
    return -low - 1;
  }

  /** Searches an inner page for the row whose subtree covers {@code key}. */
  static int findChild(PageSlab slab, PageMemory s, long b, byte[] key, int at, int length) {
    int found = find(slab, s, b, key, at, length);
    return found >= 0 ? found : -found - 2;
  }

  /**
   * Compares a key with the key of a row. The caller has already checked that both keys start with
   * the page prefix and agree in the next four bytes.
   */
  private static int compareAfterStart(
      PageSlab slab, PageMemory s, long b, long row, byte[] key, int from, int length) {
    int rowLength = suffixLength(s, row);
    int common = Math.min(length, rowLength) - Page.START;
    if (common < 0) {
      // The shorter key has fewer than four bytes after the page prefix. The caller has found that
      // these bytes match the other key, so the shorter key is a prefix of the longer key.
      return Integer.compare(length, rowLength);
    }
    long heap = b + (s.getShort(row + Page.AT_KEY_HEAP) & 0xffff);
    int compared = compare(key, from + Page.START, s, heap, common);
    if (compared != 0) {
      return compared;
    }
    if (length <= rowLength || !hasTail(s, row)) {
      int byLength = Integer.compare(length, rowLength);
      return byLength == 0 && hasTail(s, row) ? -1 : byLength;
    }
    return OverflowKeys.compare(
        slab,
        tailPage(s, b, row),
        tailLength(s, b, row),
        key,
        from + rowLength,
        length - rowLength);
  }

  /** Returns the first four bytes of a key as a number. A shorter key is padded with zeros. */
  private static int start(byte[] key, int at, int length) {
    if (length >= Page.START) {
      return (int) ARRAY_INT_SORTED.get(key, at);
    }
    int start = 0;
    for (int i = 0; i < length; i++) {
      start |= (key[at + i] & 0xff) << (24 - 8 * i);
    }
    return start;
  }

  /** Compares {@code length} bytes of a key with the same number of bytes of a page, unsigned. */
  static int compare(byte[] key, int at, PageMemory s, long from, int length) {
    int i = 0;
    for (; i + Long.BYTES <= length; i += Long.BYTES) {
      long a = (long) ARRAY_LONG_SORTED.get(key, at + i);
      long b = s.getSortedLong(from + i);
      if (a != b) {
        return Long.compareUnsigned(a, b);
      }
    }
    for (; i < length; i++) {
      int difference = (key[at + i] & 0xff) - (s.getByte(from + i) & 0xff);
      if (difference != 0) {
        return difference;
      }
    }
    return 0;
  }
}
