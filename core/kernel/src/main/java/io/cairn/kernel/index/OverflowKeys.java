// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

/**
 * Stores the tails of long keys as chains of pages. Each page holds a link to the next page (4
 * bytes) and key bytes.
 *
 * <p>A chain is written once and never changed. Each chain belongs to exactly one row of the newest
 * tree. A row keeps its chain when the row is moved.
 */
final class OverflowKeys {

  static final int HEADER = 4;
  static final int PER_PAGE = Page.SIZE - HEADER;

  private OverflowKeys() {}

  /** Stores the tail of a long key in a chain of overflow pages, and returns the first page. */
  static int write(PageSlab slab, byte[] key, int at, int length) {
    int first = slab.allocate();
    int page = first;
    int from = at;
    int left = length;
    while (true) {
      PageMemory s = slab.memory(page);
      long b = PageSlab.base(page);
      int here = Math.min(left, PER_PAGE);
      s.write(b + HEADER, key, from, here);
      from += here;
      left -= here;
      int next = left == 0 ? 0 : slab.allocate();
      s.setInt(b, next);
      if (next == 0) {
        return first;
      }
      page = next;
    }
  }

  static void read(PageSlab slab, int first, int length, byte[] target, int at) {
    int page = first;
    int to = at;
    int left = length;
    while (left > 0) {
      PageMemory s = slab.memory(page);
      long b = PageSlab.base(page);
      int here = Math.min(left, PER_PAGE);
      s.read(b + HEADER, target, to, here);
      to += here;
      left -= here;
      page = s.getInt(b);
    }
  }

  /** Compares {@code length} bytes of a key with a stored tail. */
  static int compare(PageSlab slab, int first, int tailLength, byte[] key, int at, int length) {
    int page = first;
    int from = at;
    int left = Math.min(length, tailLength);
    while (left > 0) {
      PageMemory s = slab.memory(page);
      long b = PageSlab.base(page);
      int here = Math.min(left, PER_PAGE);
      int compared = PageKeys.compare(key, from, s, b + HEADER, here);
      if (compared != 0) {
        return compared;
      }
      from += here;
      left -= here;
      page = s.getInt(b);
    }
    return Integer.compare(length, tailLength);
  }

  /** Compares two stored tails. The tail of a short key is empty. */
  static int compare(PageSlab slab, int firstA, int lengthA, int firstB, int lengthB) {
    int a = firstA;
    int b = firstB;
    int left = Math.min(lengthA, lengthB);
    while (left > 0) {
      int here = Math.min(left, PER_PAGE);
      int compared =
          slab.memory(a)
              .compare(PageSlab.base(a) + HEADER, slab.memory(b), PageSlab.base(b) + HEADER, here);
      if (compared != 0) {
        return compared;
      }
      left -= here;
      a = next(slab, a);
      b = next(slab, b);
    }
    return Integer.compare(lengthA, lengthB);
  }

  /** Returns the next page in the chain, or 0 at the end of the chain. */
  static int next(PageSlab slab, int page) {
    return slab.memory(page).getInt(PageSlab.base(page));
  }
}
