// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

/**
 * The layout of a tree page: its header, and the columns of its rows. {@link PageKeys} reads, finds
 * and inserts the keys.
 *
 * <p>A page has a header, an array of rows sorted by key, a heap of key bytes, and the common
 * prefix of its keys. The array grows upwards, and the heap grows downwards from the prefix:
 *
 * <pre>
 *  0      24                                                          4088   4096
 *  | header | row 0 | row 1 | ... | row n-1 |  free  | key heap | prefix | pad |
 * </pre>
 *
 * <p>A row begins with the first four bytes of the key after the prefix as a big-endian number
 * (zero padded), so that most comparisons need only the row. The offset and length of the remaining
 * bytes follow. Only the first 1000 bytes of a key, its <em>head</em>, live in pages; the rest, its
 * <em>tail</em>, is found through a link after the head ({@link OverflowKeys}).
 *
 * <table>
 *   <caption>Rows</caption>
 *   <tr><th>all</th><td>key start (4), heap offset (2), length after the prefix (2, with a mark for
 *     a tail)</td></tr>
 *   <tr><th>leaf</th><td>create revision, modification revision (main), version, sub, length of the
 *     value, lease, history link. Each column is as wide as the page's
 *     largest number needs, 0 bytes if all are 0. Revisions are stored as {@link RevisionCodes}.
 *     A version of 0 marks a tombstone, whose unused columns may hold a {@link DeletedPut}.</td></tr>
 *   <tr><th>inner</th><td>child page (4), number of live keys below it (8). A row's key is the
 *     smallest that may be found below the child; the first row has none.</td></tr>
 * </table>
 *
 * <p>Columns are read as masked 64-bit words, which may reach up to 8 bytes past the row; the pad
 * at the end of the page keeps such reads in bounds.
 *
 * <p>Leaves are also stored on disk. A change of their layout must raise {@link
 * LeafEncoder#VERSION}.
 */
final class Page {

  static final int SIZE = 4096;
  static final int HEADER = 24;
  static final int HEAP_END = SIZE - 8;

  /**
   * The total number of bytes that a page has for its rows, its key heap and its common key prefix.
   */
  static final int CAPACITY = HEAP_END - HEADER;

  static final int HEAD_MAX = 1000;

  /**
   * The maximum length of a page's common key prefix. A page stores only the first {@link
   * #HEAD_MAX} bytes of a long key. The prefix must be shorter than that, so that at least four
   * bytes of such a key are left after the prefix.
   */
  static final int PREFIX_MAX = 512;

  /** The number of bytes in each row that describe the key. */
  static final int ROW_KEY = 8;

  /** The number of leading key bytes that are stored in the row itself. */
  static final int START = 4;

  static final int INNER_ROW = ROW_KEY + 12;

  /**
   * The size of the link to a long key's tail. The link is stored in the key heap and holds the
   * tail's first page and length.
   */
  static final int TAIL_LINK = 8;

  static final int AT_INNER = 0;
  static final int AT_REVISION_WIDTH = 1;
  static final int AT_VERSION_WIDTH = 2;
  static final int AT_SUB_WIDTH = 3;
  static final int AT_LINK_WIDTH = 4;
  static final int AT_ROW_SIZE = 5;
  static final int AT_COUNT = 6;
  static final int AT_HEAP = 8;
  static final int AT_PREFIX = 10;
  static final int AT_ALIVE = 12;
  static final int AT_LEASE_WIDTH = 14;
  static final int AT_VALUE_WIDTH = 15;
  static final int AT_EPOCH = 16;

  /**
   * The offsets of two fields within a row: the key's position in the heap, and the key's length.
   */
  static final int AT_KEY_HEAP = 4;

  static final int AT_KEY_LENGTH = 6;
  static final int TAIL_MARK = 0x8000;

  private Page() {}

  static void init(PageMemory s, long b, boolean inner, long epoch) {
    s.setLong(b, inner ? 1 : 0);
    s.setLong(b + 8, 0);
    s.setLong(b + AT_EPOCH, epoch);
    s.setByte(b + AT_ROW_SIZE, (byte) (inner ? INNER_ROW : ROW_KEY));
    s.setShort(b + AT_HEAP, (short) HEAP_END);
  }

  static int leafRow(
      int revisionWidth,
      int versionWidth,
      int subWidth,
      int valueWidth,
      int leaseWidth,
      int linkWidth) {
    return ROW_KEY
        + 2 * revisionWidth
        + versionWidth
        + subWidth
        + valueWidth
        + leaseWidth
        + linkWidth;
  }

  static boolean isInner(PageMemory s, long b) {
    return s.getByte(b + AT_INNER) != 0;
  }

  static int revisionWidth(PageMemory s, long b) {
    return s.getByte(b + AT_REVISION_WIDTH);
  }

  static int versionWidth(PageMemory s, long b) {
    return s.getByte(b + AT_VERSION_WIDTH);
  }

  static int subWidth(PageMemory s, long b) {
    return s.getByte(b + AT_SUB_WIDTH);
  }

  static int valueWidth(PageMemory s, long b) {
    return s.getByte(b + AT_VALUE_WIDTH);
  }

  static int leaseWidth(PageMemory s, long b) {
    return s.getByte(b + AT_LEASE_WIDTH);
  }

  static int linkWidth(PageMemory s, long b) {
    return s.getByte(b + AT_LINK_WIDTH);
  }

  static int rowSize(PageMemory s, long b) {
    return s.getByte(b + AT_ROW_SIZE);
  }

  static int count(PageMemory s, long b) {
    return s.getShort(b + AT_COUNT) & 0xffff;
  }

  /** Returns the offset at which the page's key heap begins. */
  static int heap(PageMemory s, long b) {
    return s.getShort(b + AT_HEAP) & 0xffff;
  }

  static int prefixLength(PageMemory s, long b) {
    return s.getShort(b + AT_PREFIX) & 0xffff;
  }

  /** Returns the number of rows in a leaf, excluding tombstones. */
  static int alive(PageMemory s, long b) {
    return s.getShort(b + AT_ALIVE) & 0xffff;
  }

  static void setAlive(PageMemory s, long b, int alive) {
    s.setShort(b + AT_ALIVE, (short) alive);
  }

  /**
   * The number of the batch in which the page was written. The page may be changed until that batch
   * is published.
   */
  static long epoch(PageMemory s, long b) {
    return s.getLong(b + AT_EPOCH);
  }

  static void setEpoch(PageMemory s, long b, long epoch) {
    s.setLong(b + AT_EPOCH, epoch);
  }

  /** Returns the number of bytes used by the page's rows, key heap and common key prefix. */
  static int used(PageMemory s, long b) {
    return count(s, b) * rowSize(s, b) + HEAP_END - heap(s, b);
  }

  static long row(PageMemory s, long b, int i) {
    return b + HEADER + (long) i * rowSize(s, b);
  }

  static long create(PageMemory s, long b, long row) {
    return word(s, row + ROW_KEY, revisionWidth(s, b));
  }

  static long mod(PageMemory s, long b, long row) {
    int width = revisionWidth(s, b);
    return word(s, row + ROW_KEY + width, width);
  }

  static long version(PageMemory s, long b, long row) {
    return word(s, row + ROW_KEY + 2L * revisionWidth(s, b), versionWidth(s, b));
  }

  static int sub(PageMemory s, long b, long row) {
    return (int)
        word(s, row + ROW_KEY + 2L * revisionWidth(s, b) + versionWidth(s, b), subWidth(s, b));
  }

  static int valueLength(PageMemory s, long b, long row) {
    int width = valueWidth(s, b);
    return (int) word(s, row + rowSize(s, b) - linkWidth(s, b) - leaseWidth(s, b) - width, width);
  }

  /** The {@link RecordSize} of a row's record. */
  static long recordSize(PageMemory s, long b, long row) {
    return RecordSize.of(valueLength(s, b, row), lease(s, b, row));
  }

  /** Whether the row is a tombstone with a {@link DeletedPut}. Such a row has no history chain. */
  static boolean isFolded(PageMemory s, long b, long row) {
    return version(s, b, row) == 0 && create(s, b, row) != 0;
  }

  static long lease(PageMemory s, long b, long row) {
    long column = leaseColumn(s, b, row);
    return column == 0 || isFolded(s, b, row) ? 0 : column;
  }

  static long leaseColumn(PageMemory s, long b, long row) {
    int width = leaseWidth(s, b);
    return width == 0 ? 0 : word(s, row + rowSize(s, b) - linkWidth(s, b) - width, width);
  }

  static int link(PageMemory s, long b, long row) {
    int column = linkColumn(s, b, row);
    return column == 0 || isFolded(s, b, row) ? 0 : column;
  }

  static int linkColumn(PageMemory s, long b, long row) {
    return linkWidth(s, b) == 0 ? 0 : s.getInt(row + rowSize(s, b) - 4L);
  }

  /** Replaces a row's history link. The existing link must not be 0. */
  static void setLink(PageMemory s, long b, long row, int link) {
    s.setInt(row + rowSize(s, b) - 4L, link);
  }

  static int child(PageMemory s, long row) {
    return s.getInt(row + ROW_KEY);
  }

  static void setChild(PageMemory s, long row, int page) {
    s.setInt(row + ROW_KEY, page);
  }

  static long childAlive(PageMemory s, long row) {
    return s.getLong(row + ROW_KEY + 4);
  }

  static void setChildAlive(PageMemory s, long row, long alive) {
    s.setLong(row + ROW_KEY + 4, alive);
  }

  /** Whether the columns of a leaf are wide enough for these numbers. */
  static boolean columnsHold(
      PageMemory s,
      long b,
      long revisions,
      long version,
      int sub,
      int valueLength,
      long lease,
      int link) {
    return width(revisions) <= revisionWidth(s, b)
        && width(version) <= versionWidth(s, b)
        && width(sub) <= subWidth(s, b)
        && width(valueLength) <= valueWidth(s, b)
        && width(lease) <= leaseWidth(s, b)
        && (link == 0 || linkWidth(s, b) != 0);
  }

  static void setColumns(
      PageMemory s,
      long b,
      long row,
      long create,
      long mod,
      long version,
      int sub,
      int valueLength,
      long lease,
      int link) {
    int revisionWidth = revisionWidth(s, b);
    int versionWidth = versionWidth(s, b);
    int subWidth = subWidth(s, b);
    int leaseWidth = leaseWidth(s, b);
    long at = row + ROW_KEY;
    setWord(s, at, revisionWidth, create);
    setWord(s, at + revisionWidth, revisionWidth, mod);
    at += 2L * revisionWidth;
    setWord(s, at, versionWidth, version);
    setWord(s, at + versionWidth, subWidth, sub);
    at += versionWidth + subWidth;
    setWord(s, at, valueWidth(s, b), valueLength);
    at += valueWidth(s, b);
    setWord(s, at, leaseWidth, lease);
    if (linkWidth(s, b) != 0) {
      s.setInt(at + leaseWidth, link);
    }
  }

  /** Returns the number of bytes needed to store {@code number}. Zero needs no bytes. */
  static int width(long number) {
    return (71 - Long.numberOfLeadingZeros(number)) >>> 3;
  }

  private static long word(PageMemory s, long at, int width) {
    return width == 0 ? 0 : s.getLong(at) & (-1L >>> (64 - 8 * width));
  }

  private static void setWord(PageMemory s, long at, int width, long value) {
    if (width == 0) {
      return;
    }
    long mask = -1L >>> (64 - 8 * width);
    s.setLong(at, (s.getLong(at) & ~mask) | value);
  }
}
