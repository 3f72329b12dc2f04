// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import io.cairn.spi.store.Bytes;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Moves rows between neighbouring leaves, so that a tree needs fewer pages. Each method invalidates
 * the editor's saved path.
 */
final class LeafPacking {
  /** A compaction leaves less than one page unused among this many leaves. */
  private static final int COMPACTED_AT_ONCE = 32;

  /** This many leaves around a split share their free space. */
  private static final int SHARING = 12;

  /** Leaves that share keep some free space, or each further insertion would split one again. */
  private static final int SHARED_FILL = Page.CAPACITY * 15 / 16;

  /** Covers the parts of a leaf that has split, and the partly filled leaf before them. */
  private static final int FILLED_AT_ONCE = 4;

  private static final int FULL_FROM = Page.CAPACITY * 49 / 50;

  private final PageSlab slab;
  private final TreeEditor editor;
  private final BooleanSupplier isMemoryShort;
  private final PageRows rows = new PageRows(false);

  LeafPacking(PageSlab slab, TreeEditor editor, BooleanSupplier isMemoryShort) {
    this.slab = slab;
    this.editor = editor;
    this.isMemoryShort = isMemoryShort;
  }

  /**
   * Follows a change of {@code key}. If its leaf has split while memory is short, this tries to win
   * the page back from the neighbours. One change in each full leaf would otherwise double the
   * tree.
   */
  void absorbSplit(Bytes key) {
    if (editor.hasSplit() && isMemoryShort.getAsBoolean()) {
      descend(key);
      int from =
          Math.max(0, Math.min(editor.position() - SHARING / 2, editor.siblings() - SHARING));
      packIfSmaller(from, Math.min(editor.siblings(), from + SHARING), SHARED_FILL);
    }
  }

  /**
   * Fills the last leaves before that of {@code key}, if this batch has written them. A large
   * deletion widens the rows of each leaf that it passes, and would otherwise leave two pages for
   * each full one.
   */
  void fillLeavesBefore(Bytes key) {
    descend(key);
    int to = editor.position();
    int from = to;
    for (int i = to - 1;
        i >= Math.max(0, to - FILLED_AT_ONCE) && editor.isOwn(editor.sibling(i));
        i--) {
      if (editor.used(editor.sibling(i)) < FULL_FROM) {
        from = i;
      }
    }
    if (to - from > 1) {
      load(from, to);
      editor.replaceLeaves(from, to, rows, Page.CAPACITY);
    }
  }

  /** Begins to pack the whole tree. */
  Pass pass() {
    return new Pass();
  }

  private void packIfSmaller(int from, int to, int fillBytes) {
    rows.clear();
    if (to - from < 2 || spareBytes(from, to, fillBytes) < fillBytes * 3 / 4) {
      return;
    }
    load(from, to);
    int saved = to - from;
    for (int end = 0; end < rows.count; end = rows.endOfPage(end, fillBytes)) {
      saved--;
    }
    if (saved > 0) {
      editor.replaceLeaves(from, to, rows, fillBytes);
    }
  }

  /** Estimates the space that more rows could use. Prefixes and columns change when rows move. */
  private int spareBytes(int from, int to, int fillBytes) {
    int spare = 0;
    for (int i = from; i < to; i++) {
      int leaf = editor.sibling(i);
      int used = editor.used(leaf);
      int rowBytes = used / Page.count(slab.memory(leaf), PageSlab.base(leaf));
      spare += Math.floorDiv(fillBytes - used, rowBytes) * rowBytes;
    }
    return spare;
  }

  private void load(int from, int to) {
    rows.clear();
    for (int i = from; i < to; i++) {
      rows.load(slab.memory(editor.sibling(i)), PageSlab.base(editor.sibling(i)));
    }
  }

  private void descend(Bytes key) {
    editor.descend(key.array(), key.offset(), key.length());
  }

  /** Packs the tree from left to right. The tree may change between two steps. */
  final class Pass {
    private @Nullable Bytes position = Bytes.EMPTY;

    boolean isDone() {
      return position == null;
    }

    /** Packs the next leaves, and returns the number of leaves and rows that it has visited. */
    int step() {
      descend(Objects.requireNonNull(position));
      int from = editor.position();
      int to = Math.min(editor.siblings(), from + COMPACTED_AT_ONCE);
      boolean isEndOfParent = to == editor.siblings();
      Bytes last = to - from > 1 ? lastKey(editor.sibling(to - 1)) : position;
      packIfSmaller(from, to, Page.CAPACITY);
      // The last leaf has the remaining space, so the next step begins with it.
      position = isEndOfParent ? Tree.place(slab, editor.root(), last).fence() : last;
      return to - from + rows.count;
    }

    private Bytes lastKey(int leaf) {
      return Bytes.of(Tree.key(slab, leaf, Page.count(slab.memory(leaf), PageSlab.base(leaf)) - 1));
    }
  }
}
