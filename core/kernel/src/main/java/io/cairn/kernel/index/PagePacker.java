// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

/**
 * Builds one level of the tree. Rows arrive in key order, and are packed into pages that are about
 * 90% full.
 *
 * <p>Rows are buffered until a row arrives that does not fit on the page. That row starts the next
 * page, and the separator key is computed from the two rows at the page boundary. Each finished
 * page adds a row to {@link #pages}. Those rows are the input for the next level up.
 */
final class PagePacker {

  private static final int FULL = Page.CAPACITY * 9 / 10;

  /** A placeholder for a child page that has a separator but is not written yet. */
  private static final int UNWRITTEN = 0;

  private final PageSlab slab;
  private final long batch;
  private final PageRows rows;

  /**
   * Holds one row for each written page, with the page's number and separator key. The first page
   * has no separator.
   */
  private final PageRows pages = new PageRows(true);

  /**
   * The length of the prefix that all keys in {@link #rows} share. {@link #heapBytes} is the heap
   * space that the keys need without this prefix.
   */
  private int prefix;

  private int heapBytes;
  private long mods;
  private long versions;
  private int subs;
  private int values;
  private long leases;
  private int links;

  PagePacker(PageSlab slab, long batch, boolean inner) {
    this.slab = slab;
    this.batch = batch;
    this.rows = new PageRows(inner);
  }

  /**
   * Returns the buffer of pending rows. The caller appends the next row to it and then calls {@link
   * #added}.
   */
  PageRows rows() {
    return rows;
  }

  /**
   * Called after a row has been added. If the new row does not fit on the current page, the earlier
   * rows are written out and the new row starts the next page.
   */
  void added() {
    int last = rows.count - 1;
    note(last);
    if (last > 0 && size() > FULL && (!rows.inner || last > 1)) {
      write(last);
      pages.addSeparator(slab, rows, last);
      pages.setChild(pages.count - 1, UNWRITTEN, 0);
      rows.keepLast();
      forget();
      note(0);
    }
  }

  /**
   * Adds row {@code i}, which is the last row, to the running totals from which the packed size is
   * computed.
   */
  private void note(int i) {
    int shared = rows.prefix(0, rows.count);
    if (shared == prefix && i > 0) {
      heapBytes += rows.heapNeed(i, shared);
    } else {
      // The common prefix has shrunk, which is rare. It never grows while a page fills.
      prefix = shared;
      heapBytes = rows.heapBytes(0, rows.count, shared);
    }
    mods |= rows.create[i] | rows.mod[i];
    versions |= rows.version[i];
    subs |= rows.sub[i];
    values |= rows.valueLength[i];
    leases |= rows.lease[i];
    links |= rows.link[i];
  }

  private void forget() {
    mods = 0;
    versions = 0;
    subs = 0;
    values = 0;
    leases = 0;
    links = 0;
  }

  /** The bytes that all rows would take in one page. */
  private int size() {
    int row =
        rows.inner
            ? Page.INNER_ROW
            : Page.leafRow(
                Page.width(mods),
                Page.width(versions),
                Page.width(subs),
                Page.width(values),
                Page.width(leases),
                links == 0 ? 0 : 4);
    return prefix + rows.count * row + heapBytes;
  }

  private void write(int count) {
    int page = slab.allocate();
    rows.write(0, count, slab.memory(page), PageSlab.base(page), batch);
    if (pages.count == 0) {
      pages.insert(0, new byte[0], 0, 0, 0, 0);
    }
    pages.setChild(pages.count - 1, page, Tree.alive(slab, page));
  }

  /** Writes the remaining rows and returns all pages. */
  PageRows finish() {
    if (rows.count > 0) {
      write(rows.count);
    }
    return pages;
  }

  /** Builds the levels above {@code leaves} and returns the root. */
  static int raise(PageSlab slab, long batch, PageRows leaves) {
    PageRows level = leaves;
    while (level.count > 1) {
      PagePacker above = new PagePacker(slab, batch, true);
      for (int i = 0; i < level.count; i++) {
        above.rows.insert(above.rows.count, level, i);
        above.rows.setChild(above.rows.count - 1, level.link[i], level.version[i]);
        above.added();
      }
      level = above.finish();
    }
    return level.link[0];
  }
}
