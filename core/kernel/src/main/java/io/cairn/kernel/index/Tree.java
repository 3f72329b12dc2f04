// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import org.jspecify.annotations.Nullable;

/**
 * Read operations on a tree, given its root page. The tree may be published or still being written.
 */
final class Tree {

  private Tree() {}

  /**
   * The record of {@code key} that was current at {@code revision}; null if the key did not exist
   * then.
   */
  static @Nullable KeyRecord get(PageSlab slab, int root, Bytes key, long revision) {
    byte[] array = key.array();
    int at = key.offset();
    int length = key.length();
    int page = leaf(slab, root, array, at, length);
    PageMemory s = slab.memory(page);
    long b = PageSlab.base(page);
    int i = PageKeys.find(slab, s, b, array, at, length);
    if (i < 0) {
      return null;
    }
    long row = Page.row(s, b, i);
    if (Page.mod(s, b, row) > revision) {
      DeletedPut put = DeletedPut.of(s, b, row);
      if (put != null) {
        return put.record().modRevision() <= revision ? put.record() : null;
      }
      return HistoryPages.find(slab, Page.link(s, b, row), revision);
    }
    return Page.version(s, b, row) == 0 ? null : record(s, b, row);
  }

  static KeyRecord record(PageMemory s, long b, long row) {
    return new KeyRecord(
        Page.create(s, b, row), Page.mod(s, b, row), Page.sub(s, b, row), Page.version(s, b, row));
  }

  /** The leaf that covers {@code key}. */
  static int leaf(PageSlab slab, int root, byte[] key, int at, int length) {
    int page = root;
    while (true) {
      PageMemory s = slab.memory(page);
      long b = PageSlab.base(page);
      if (!Page.isInner(s, b)) {
        return page;
      }
      page = Page.child(s, Page.row(s, b, PageKeys.findChild(slab, s, b, key, at, length)));
    }
  }

  /**
   * A leaf page and the upper bound of its keys.
   *
   * @param fence the smallest key that the next leaf may hold; null after the last leaf
   */
  record Place(int leaf, @Nullable Bytes fence) {}

  /**
   * Finds the leaf that covers {@code key}, and returns it with the upper bound of the leaf's keys.
   */
  static Place place(PageSlab slab, int root, Bytes key) {
    int page = root;
    int fencePage = 0;
    int fenceRow = 0;
    while (true) {
      PageMemory s = slab.memory(page);
      long b = PageSlab.base(page);
      if (!Page.isInner(s, b)) {
        return new Place(page, fencePage == 0 ? null : Bytes.of(key(slab, fencePage, fenceRow)));
      }
      int child = PageKeys.findChild(slab, s, b, key.array(), key.offset(), key.length());
      if (child + 1 < Page.count(s, b)) {
        fencePage = page;
        fenceRow = child + 1;
      }
      page = Page.child(s, Page.row(s, b, child));
    }
  }

  /** Counts the live keys in {@code range} at the tree's newest revision. */
  static long count(PageSlab slab, int root, KeyRange range) {
    if (range.isVoid()) {
      return 0;
    }
    if (range.isSingle()) {
      return get(slab, root, range.key(), Long.MAX_VALUE) == null ? 0 : 1;
    }
    long end = range.isOpenEnded() ? alive(slab, root) : rank(slab, root, range.end());
    return end - rank(slab, root, range.key());
  }

  /** The number of live keys that are smaller than {@code key}. */
  static long rank(PageSlab slab, int root, Bytes key) {
    long rank = 0;
    int page = root;
    while (true) {
      PageMemory s = slab.memory(page);
      long b = PageSlab.base(page);
      if (!Page.isInner(s, b)) {
        int found = PageKeys.find(slab, s, b, key.array(), key.offset(), key.length());
        int end = found >= 0 ? found : -found - 1;
        if (Page.alive(s, b) == Page.count(s, b)) {
          return rank + end;
        }
        for (int i = 0; i < end; i++) {
          rank += Page.version(s, b, Page.row(s, b, i)) == 0 ? 0 : 1;
        }
        return rank;
      }
      int below = PageKeys.findChild(slab, s, b, key.array(), key.offset(), key.length());
      for (int i = 0; i < below; i++) {
        rank += Page.childAlive(s, Page.row(s, b, i));
      }
      page = Page.child(s, Page.row(s, b, below));
    }
  }

  /**
   * Returns the live key at the zero-based position {@code rank} in key order. This is the inverse
   * of {@link #rank}.
   */
  static Bytes select(PageSlab slab, int page, long rank) {
    PageMemory s = slab.memory(page);
    long b = PageSlab.base(page);
    boolean inner = Page.isInner(s, b);
    long rest = rank;
    for (int i = 0; i < Page.count(s, b); i++) {
      long row = Page.row(s, b, i);
      long alive = inner ? Page.childAlive(s, row) : Page.version(s, b, row) == 0 ? 0 : 1;
      if (rest < alive) {
        return inner ? select(slab, Page.child(s, row), rest) : Bytes.of(key(slab, page, i));
      }
      rest -= alive;
    }
    throw new IndexOutOfBoundsException(rank);
  }

  /** Returns the number of live keys in the subtree whose root is {@code page}. */
  static long alive(PageSlab slab, int page) {
    PageMemory s = slab.memory(page);
    long b = PageSlab.base(page);
    if (!Page.isInner(s, b)) {
      return Page.alive(s, b);
    }
    long alive = 0;
    for (int i = Page.count(s, b) - 1; i >= 0; i--) {
      alive += Page.childAlive(s, Page.row(s, b, i));
    }
    return alive;
  }

  /** The whole key of a row. */
  static byte[] key(PageSlab slab, int page, int i) {
    PageMemory s = slab.memory(page);
    long b = PageSlab.base(page);
    long row = Page.row(s, b, i);
    int prefix = Page.prefixLength(s, b);
    int head = prefix + PageKeys.suffixLength(s, row);
    int tail = PageKeys.tailLength(s, b, row);
    byte[] key = new byte[head + tail];
    PageKeys.readPrefix(s, b, key, 0);
    PageKeys.readSuffix(s, b, row, key, prefix);
    if (tail > 0) {
      OverflowKeys.read(slab, PageKeys.tailPage(s, b, row), tail, key, head);
    }
    return key;
  }
}
