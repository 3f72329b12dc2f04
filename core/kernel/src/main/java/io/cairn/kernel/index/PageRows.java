// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import java.util.Arrays;

/**
 * The rows of one or more pages, unpacked so that they can be rearranged.
 *
 * <p>Some changes cannot be made in place: widening a column, inserting a key that lacks the page's
 * prefix, splitting or merging pages, removing rows, and bulk loading. For these, pages are
 * unpacked into this form, changed, and packed again with the longest prefix and the narrowest
 * columns. That happens once in about a hundred inserts.
 *
 * <p>Rows of inner pages use {@link #link} for the child and {@link #version} for the number of
 * live keys below it. An inner page does not store the key of its first row, because the parent
 * page holds that key.
 */
final class PageRows {

  final boolean inner;
  int count;

  /**
   * The heads of all keys, in no particular order. A key's head is the part stored in the tree
   * page. The rest of a long key, its tail, is stored in overflow pages.
   */
  byte[] heads = new byte[1024];

  private int headsUsed;
  int[] at = new int[16];
  int[] length = new int[16];
  int[] tailPage = new int[16];
  int[] tailLength = new int[16];
  long[] create = new long[16];
  long[] mod = new long[16];
  long[] version = new long[16];
  int[] sub = new int[16];
  int[] valueLength = new int[16];
  long[] lease = new long[16];
  int[] link = new int[16];
  private final PageImage image = new PageImage();

  PageRows(boolean inner) {
    this.inner = inner;
  }

  void clear() {
    count = 0;
    headsUsed = 0;
  }

  /** Appends all rows of a page. */
  void load(PageMemory s, long b) {
    image.unpack(s, b, this);
  }

  /**
   * Appends a row whose key has {@code headLength} bytes and no tail. The caller fills in the key
   * and the columns.
   */
  int append(int headLength) {
    int i = open(count);
    at[i] = reserve(headLength);
    length[i] = headLength;
    tailPage[i] = 0;
    tailLength[i] = 0;
    return i;
  }

  /** Inserts row {@code i} with the given key; the caller sets its columns or child. */
  void insert(int i, byte[] key, int from, int headLength, int tail, int tailBytes) {
    open(i);
    setKey(i, key, from, headLength, tail, tailBytes);
  }

  /**
   * Inserts a row at position {@code i}, and copies its key from row {@code j} of {@code other}.
   */
  void insert(int i, PageRows other, int j) {
    open(i);
    setKey(i, other, j);
  }

  /**
   * Copies the key from row {@code j} of {@code other} to row {@code i}, including the link to the
   * key's tail.
   */
  void setKey(int i, PageRows other, int j) {
    setKey(i, other.heads, other.at[j], other.length[j], other.tailPage[j], other.tailLength[j]);
  }

  private void setKey(int i, byte[] key, int from, int headLength, int tail, int tailBytes) {
    int to = reserve(headLength);
    System.arraycopy(key, from, heads, to, headLength);
    at[i] = to;
    length[i] = headLength;
    tailPage[i] = tail;
    tailLength[i] = tailBytes;
  }

  void setColumns(
      int i,
      long created,
      long modified,
      long puts,
      int subRevision,
      int valueBytes,
      long attachedTo,
      int history) {
    create[i] = created;
    mod[i] = modified;
    version[i] = puts;
    sub[i] = subRevision;
    valueLength[i] = valueBytes;
    lease[i] = attachedTo;
    link[i] = history;
  }

  void setChild(int i, int page, long alive) {
    setColumns(i, 0, 0, alive, 0, 0, 0, page);
  }

  void remove(int i) {
    int rowsAfter = count - i - 1;
    shift(i + 1, i, rowsAfter);
    count--;
  }

  /** Removes all rows but the last, which becomes the first. */
  void keepLast() {
    int last = count - 1;
    System.arraycopy(heads, at[last], heads, 0, length[last]);
    headsUsed = length[last];
    shift(last, 0, 1);
    at[0] = 0;
    count = 1;
  }

  private int open(int i) {
    if (count == at.length) {
      grow();
    }
    shift(i, i + 1, count - i);
    count++;
    return i;
  }

  private void shift(int from, int to, int rows) {
    if (rows == 0) {
      return;
    }
    System.arraycopy(at, from, at, to, rows);
    System.arraycopy(length, from, length, to, rows);
    System.arraycopy(tailPage, from, tailPage, to, rows);
    System.arraycopy(tailLength, from, tailLength, to, rows);
    System.arraycopy(create, from, create, to, rows);
    System.arraycopy(mod, from, mod, to, rows);
    System.arraycopy(version, from, version, to, rows);
    System.arraycopy(sub, from, sub, to, rows);
    System.arraycopy(valueLength, from, valueLength, to, rows);
    System.arraycopy(lease, from, lease, to, rows);
    System.arraycopy(link, from, link, to, rows);
  }

  private void grow() {
    int size = count * 2;
    at = Arrays.copyOf(at, size);
    length = Arrays.copyOf(length, size);
    tailPage = Arrays.copyOf(tailPage, size);
    tailLength = Arrays.copyOf(tailLength, size);
    create = Arrays.copyOf(create, size);
    mod = Arrays.copyOf(mod, size);
    version = Arrays.copyOf(version, size);
    sub = Arrays.copyOf(sub, size);
    valueLength = Arrays.copyOf(valueLength, size);
    lease = Arrays.copyOf(lease, size);
    link = Arrays.copyOf(link, size);
  }

  private int reserve(int bytes) {
    int from = headsUsed;
    headsUsed += bytes;
    if (headsUsed > heads.length) {
      heads = Arrays.copyOf(heads, Math.max(headsUsed, heads.length * 2));
    }
    return from;
  }

  /**
   * Returns how many leading bytes the keys of two rows have in common. Overflow tails are ignored.
   */
  int common(int i, int j) {
    int n = Math.min(length[i], length[j]);
    int differs = Arrays.mismatch(heads, at[i], at[i] + n, heads, at[j], at[j] + n);
    return differs < 0 ? n : differs;
  }

  /** The first row, at or after {@code from}, whose key is stored in the page. */
  int firstKeyed(int from) {
    return inner ? from + 1 : from;
  }

  /**
   * Returns the length of the common key prefix for a page with rows {@code from} (inclusive) to
   * {@code to} (exclusive).
   */
  int prefix(int from, int to) {
    int first = firstKeyed(from);
    return first >= to ? 0 : Math.min(Page.PREFIX_MAX, common(first, to - 1));
  }

  /** The bytes that the rows would take in one page. */
  int size(int from, int to) {
    int prefix = prefix(from, to);
    return prefix + (to - from) * rowSize(from, to) + heapBytes(from, to, prefix);
  }

  /**
   * Returns the space that these rows need in a page's key heap, given a common prefix of {@code
   * prefix} bytes.
   */
  int heapBytes(int from, int to, int prefix) {
    int bytes = 0;
    for (int i = firstKeyed(from); i < to; i++) {
      bytes += heapNeed(i, prefix);
    }
    return bytes;
  }

  /** Returns the space that row {@code i} needs in a page's key heap. The row must have a key. */
  int heapNeed(int i, int prefix) {
    return PageKeys.heapNeed(length[i] - prefix, tailPage[i] != 0);
  }

  private int rowSize(int from, int to) {
    if (inner) {
      return Page.INNER_ROW;
    }
    long mods = 0;
    long versions = 0;
    int subs = 0;
    int values = 0;
    long leases = 0;
    int links = 0;
    for (int i = from; i < to; i++) {
      mods |= create[i] | mod[i];
      versions |= version[i];
      subs |= sub[i];
      values |= valueLength[i];
      leases |= lease[i];
      links |= link[i];
    }
    return Page.leafRow(
        Page.width(mods),
        Page.width(versions),
        Page.width(subs),
        Page.width(values),
        Page.width(leases),
        links == 0 ? 0 : 4);
  }

  /**
   * Returns the end of the longest sequence of rows that begins at {@code from} and fits into
   * {@code bytes}.
   */
  int endOfPage(int from, int bytes) {
    int low = from;
    int high = Math.min(count, from + bytes / Page.ROW_KEY);
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (size(from, middle) <= bytes) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /** Writes the rows into a page. The rows must fit. */
  void write(int from, int to, PageMemory s, long b, long epoch) {
    image.pack(this, from, to, epoch, s, b);
  }

  /** Counts the live keys in these rows or, for an inner page, in their subtrees. */
  long alive() {
    long alive = 0;
    for (int i = 0; i < count; i++) {
      alive += inner ? version[i] : version[i] == 0 ? 0 : 1;
    }
    return alive;
  }

  /**
   * Chooses where to split rows that do not fit into one page.
   *
   * <p>Normally both pages get about the same number of bytes. In two cases the new row gets a page
   * of its own. The first case is a new last row: the left page then stays full, which suits
   * ascending inserts. The second case is a new first row that lacks the common prefix. Keeping it
   * with the other rows would shorten their prefix, so their keys would take more space.
   */
  int cut(int from, int to, int inserted) {
    if (inserted == to - 1) {
      return to - 1;
    }
    int prefix = prefix(from, to);
    if (inserted == from && to - from > 2 && prefix(from + 1, to) > prefix) {
      return from + 1;
    }
    int half = size(from, to) / 2;
    int rowSize = rowSize(from, to);
    int bytes = 0;
    for (int i = from; i < to; i++) {
      bytes += rowSize + PageKeys.heapNeed(Math.max(0, length[i] - prefix), tailPage[i] != 0);
      if (bytes >= half) {
        return Math.clamp(i + 1, from + 1, to - 1);
      }
    }
    return to - 1;
  }

  /** The whole key of a row. */
  byte[] key(PageSlab slab, int i) {
    byte[] key = new byte[length[i] + tailLength[i]];
    System.arraycopy(heads, at[i], key, 0, length[i]);
    if (tailPage[i] != 0) {
      OverflowKeys.read(slab, tailPage[i], tailLength[i], key, length[i]);
    }
    return key;
  }

  /**
   * Appends a separator row for rows {@code i - 1} and {@code i} of {@code below}. The separator is
   * greater than the first row's key, and less than or equal to the second row's key.
   *
   * <p>Between leaves, the separator is the shortest such key, which keeps inner pages small.
   * Between inner pages, the separator is the key of row {@code i}. The lower level does not need
   * that key, so the key and its overflow tail are moved to the parent.
   */
  void addSeparator(PageSlab slab, PageRows below, int i) {
    if (below.inner) {
      insert(count, below, i);
      return;
    }
    int common = below.common(i - 1, i);
    if (common < below.length[i]) {
      insert(count, below.heads, below.at[i], common + 1, 0, 0);
      return;
    }
    byte[] left = below.key(slab, i - 1);
    byte[] right = below.key(slab, i);
    int separator = Arrays.mismatch(left, right) + 1;
    int head = Math.min(separator, Page.HEAD_MAX);
    int tail = head == separator ? 0 : OverflowKeys.write(slab, right, head, separator - head);
    insert(count, right, 0, head, tail, separator - head);
  }
}
