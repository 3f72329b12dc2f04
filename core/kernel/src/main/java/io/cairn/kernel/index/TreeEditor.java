// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

/**
 * Applies the changes of the current batch to the tree.
 *
 * <p>Published pages are never modified. Each page stores the number of the batch that created it.
 * On the way down to a leaf, the editor copies any page from an earlier batch. A page is thus
 * copied at most once per batch.
 *
 * <p>The editor saves the path to the current leaf, as a page and a row for each level. The path is
 * valid until the tree changes shape. Methods that use the path say so.
 */
final class TreeEditor {

  /**
   * The maximum depth of the tree. Pages hold at least three rows, so no realistic number of keys
   * reaches this depth.
   */
  private static final int DEPTH_MAX = 64;

  /**
   * A page that uses fewer bytes than this is merged with a neighbour if both fit into one page.
   */
  private static final int MERGE_BELOW = Page.CAPACITY * 2 / 5;

  private static final int MERGE_MAX = Page.CAPACITY * 17 / 20;

  private final PageSlab slab;
  private final Reclamation reclamation;
  private final int[] path = new int[DEPTH_MAX];
  private final int[] slot = new int[DEPTH_MAX];
  private int depth;
  private int root;
  private boolean hasSplit;
  private long gapBytes;
  private final PageRows leafRows = new PageRows(false);

  /** Creates an editor with an empty tree. */
  TreeEditor(PageSlab slab, Reclamation reclamation) {
    this.slab = slab;
    this.reclamation = reclamation;
    this.root = newPage();
  }

  int root() {
    return root;
  }

  /** Installs a tree that was loaded in bulk. */
  void replaceRoot(int loaded) {
    discard(root);
    root = loaded;
    gapBytes = gapsBelow(loaded);
  }

  /** The free space in the pages of the tree. */
  long gapBytes() {
    return gapBytes;
  }

  /** Adds up the free space in {@code page} and the pages below it. */
  private long gapsBelow(int page) {
    PageMemory s = memory(page);
    long b = base(page);
    long bytes = (long) Page.CAPACITY - used(page);
    for (int i = 0; Page.isInner(s, b) && i < Page.count(s, b); i++) {
      bytes += gapsBelow(Page.child(s, Page.row(s, b, i)));
    }
    return bytes;
  }

  /**
   * Descends to the leaf where {@code key} belongs, and copies the pages on the path if necessary.
   */
  int descend(byte[] key, int at, int length) {
    root = own(root);
    int page = root;
    depth = 0;
    hasSplit = false;
    while (true) {
      path[depth] = page;
      PageMemory s = memory(page);
      long b = base(page);
      if (!Page.isInner(s, b)) {
        return page;
      }
      int i = PageKeys.findChild(slab, s, b, key, at, length);
      slot[depth++] = i;
      long row = Page.row(s, b, i);
      int child = Page.child(s, row);
      page = own(child);
      if (page != child) {
        Page.setChild(s, row, page);
      }
    }
  }

  /** Adds {@code change} to the count of live keys in each page on the path to the current leaf. */
  void addAlive(int change) {
    for (int level = 0; level < depth; level++) {
      PageMemory s = memory(path[level]);
      long row = Page.row(s, base(path[level]), slot[level]);
      Page.setChildAlive(s, row, Page.childAlive(s, row) + change);
    }
    int leaf = path[depth];
    PageMemory s = memory(leaf);
    Page.setAlive(s, base(leaf), Page.alive(s, base(leaf)) + change);
  }

  /**
   * Sets the columns of row {@code i} in the current leaf. This may invalidate the saved path to
   * the leaf.
   *
   * @return whether a column had to be widened, which may have split the leaf
   */
  boolean update(
      int i, long create, long mod, long version, int sub, int valueLength, long lease, int link) {
    int leaf = path[depth];
    PageMemory s = memory(leaf);
    long b = base(leaf);
    if (Page.columnsHold(s, b, create | mod, version, sub, valueLength, lease, link)) {
      Page.setColumns(s, b, Page.row(s, b, i), create, mod, version, sub, valueLength, lease, link);
      return false;
    }
    leafRows.clear();
    leafRows.load(s, b);
    leafRows.setColumns(i, create, mod, version, sub, valueLength, lease, link);
    pack(depth, leafRows, -1);
    return true;
  }

  /** The number of leaves below the current leaf's parent. */
  int siblings() {
    return depth == 0 ? 1 : Page.count(memory(path[depth - 1]), base(path[depth - 1]));
  }

  /** The position of the current leaf among its {@link #siblings}. */
  int position() {
    return depth == 0 ? 0 : slot[depth - 1];
  }

  /** Child {@code i} of the current leaf's parent. */
  int sibling(int i) {
    PageMemory s = memory(path[depth - 1]);
    return Page.child(s, Page.row(s, base(path[depth - 1]), i));
  }

  /** Whether a page has split since the last {@link #descend}. */
  boolean hasSplit() {
    return hasSplit;
  }

  /**
   * Replaces the siblings {@code from} (inclusive) to {@code to} (exclusive) with leaves of at most
   * {@code fillBytes}. {@code rows} must hold all their rows. This invalidates the saved path.
   */
  void replaceLeaves(int from, int to, PageRows rows, int fillBytes) {
    PageRows above = new PageRows(true);
    above.load(memory(path[depth - 1]), base(path[depth - 1]));
    discard(above.link[from]);
    for (int i = to - 1; i > from; i--) {
      discard(above.link[i]);
      discardTail(above.tailPage[i]);
      above.remove(i);
    }
    PageRows further = new PageRows(true);
    for (int begin = 0; begin < rows.count; ) {
      int end = rows.endOfPage(begin, fillBytes);
      int leaf = newPage();
      write(rows, begin, end, leaf);
      if (begin == 0) {
        above.setChild(from, leaf, Tree.alive(slab, leaf));
      } else {
        further.addSeparator(slab, rows, begin);
        further.setChild(further.count - 1, leaf, Tree.alive(slab, leaf));
      }
      begin = end;
    }
    addChildren(above, from + 1, further);
    pack(depth - 1, above, -1);
    if (!hasSplit) {
      merge(depth - 1);
    }
  }

  /**
   * Adds a row with a live key to the current leaf. This may invalidate the saved path to the leaf.
   */
  void insert(
      int i, byte[] key, int at, int length, long main, int sub, int valueLength, long lease) {
    addAlive(1);
    int head = Math.min(length, Page.HEAD_MAX);
    int tailLength = length - head;
    int tail = tailLength == 0 ? 0 : OverflowKeys.write(slab, key, at + head, tailLength);
    int leaf = path[depth];
    PageMemory s = memory(leaf);
    long b = base(leaf);
    if (Page.columnsHold(s, b, main, 1, sub, valueLength, lease, 0)
        && PageKeys.takes(s, b, key, at, head, tail != 0)) {
      int prefix = Page.prefixLength(s, b);
      gapBytes += Page.used(s, b);
      long row = PageKeys.insert(s, b, i, key, at + prefix, head - prefix, tail, tailLength);
      gapBytes -= Page.used(s, b);
      Page.setColumns(s, b, row, main, main, 1, sub, valueLength, lease, 0);
      return;
    }
    leafRows.clear();
    leafRows.load(s, b);
    leafRows.insert(i, key, at, head, tail, tailLength);
    leafRows.setColumns(i, main, main, 1, sub, valueLength, lease, 0);
    pack(depth, leafRows, i);
  }

  /**
   * Writes {@code rows} to the page at {@code level} on the saved path, and splits the page if they
   * do not fit.
   */
  private void pack(int level, PageRows rows, int inserted) {
    PageRows promoted = new PageRows(true);
    spread(rows, 0, rows.count, path[level], inserted, promoted);
    if (level == 0) {
      raise(promoted);
      return;
    }
    int parent = path[level - 1];
    int at = slot[level - 1];
    PageMemory s = memory(parent);
    long b = base(parent);
    Page.setChildAlive(s, Page.row(s, b, at), Tree.alive(slab, path[level]));
    if (promoted.count == 0) {
      return;
    }
    if (promoted.count == 1
        && PageKeys.takes(
            s, b, promoted.heads, promoted.at[0], promoted.length[0], promoted.tailPage[0] != 0)) {
      int prefix = Page.prefixLength(s, b);
      gapBytes += Page.used(s, b);
      long row =
          PageKeys.insert(
              s,
              b,
              at + 1,
              promoted.heads,
              promoted.at[0] + prefix,
              promoted.length[0] - prefix,
              promoted.tailPage[0],
              promoted.tailLength[0]);
      gapBytes -= Page.used(s, b);
      Page.setChild(s, row, promoted.link[0]);
      Page.setChildAlive(s, row, promoted.version[0]);
      return;
    }
    PageRows above = new PageRows(true);
    above.load(s, b);
    addChildren(above, at + 1, promoted);
    pack(level - 1, above, at + promoted.count);
  }

  /** Adds levels above the root until there is a single root page. */
  private void raise(PageRows promoted) {
    PageRows siblings = promoted;
    while (siblings.count > 0) {
      PageRows top = new PageRows(true);
      top.insert(0, new byte[0], 0, 0, 0, 0);
      top.setChild(0, root, Tree.alive(slab, root));
      addChildren(top, 1, siblings);
      siblings = new PageRows(true);
      root = newPage();
      spread(top, 0, top.count, root, -1, siblings);
    }
  }

  private static void addChildren(PageRows rows, int at, PageRows children) {
    for (int i = 0; i < children.count; i++) {
      rows.insert(at + i, children, i);
      rows.setChild(at + i, children.link[i], children.version[i]);
    }
  }

  /**
   * Writes rows into {@code page} and as many new pages as needed. The new pages are then added to
   * the parent level.
   */
  private void spread(PageRows rows, int from, int to, int page, int inserted, PageRows promoted) {
    if (rows.size(from, to) <= Page.CAPACITY) {
      write(rows, from, to, page);
      return;
    }
    hasSplit = true;
    int cut = rows.cut(from, to, inserted);
    spread(rows, from, cut, page, inserted, promoted);
    int right = newPage();
    promoted.addSeparator(slab, rows, cut);
    int at = promoted.count - 1;
    spread(rows, cut, to, right, inserted, promoted);
    promoted.setChild(at, right, Tree.alive(slab, right));
  }

  /**
   * Removes rows {@code from} (inclusive) to {@code to} (exclusive) from the current leaf. All
   * these rows must be live. This invalidates the saved path to the leaf.
   */
  void remove(int from, int to) {
    addAlive(from - to);
    int leaf = path[depth];
    leafRows.clear();
    leafRows.load(memory(leaf), base(leaf));
    for (int i = to - 1; i >= from; i--) {
      discardTail(leafRows.tailPage[i]);
      leafRows.remove(i);
    }
    shrink(leafRows);
  }

  /**
   * Replaces the rows of the current leaf with {@code rows}. The replacement may remove rows or
   * make them smaller, but must not add rows. This method invalidates the saved path to the leaf.
   */
  void shrink(PageRows rows) {
    int leaf = path[depth];
    write(rows, 0, rows.count, leaf);
    if (depth > 0 && rows.count == 0) {
      remove(depth);
    } else {
      merge(depth);
    }
  }

  /** Removes an empty page from its parent. */
  private void remove(int level) {
    int parent = path[level - 1];
    int i = slot[level - 1];
    PageRows rows = new PageRows(true);
    rows.load(memory(parent), base(parent));
    discard(path[level]);
    // The page loses one key, so discard that key's overflow pages. Normally this is the key of row
    // i. But the first row of an inner page has no key. So if row 0 is removed, row 1 becomes the
    // first row and loses its key.
    discardTail(rows.tailPage[i == 0 && rows.count > 1 ? 1 : i]);
    rows.remove(i);
    write(rows, 0, rows.count, parent);
    if (rows.count > 0) {
      merge(level - 1);
    } else if (level > 1) {
      remove(level - 1);
    } else {
      gapBytes += used(parent);
      Page.init(memory(parent), base(parent), false, reclamation.batch());
    }
  }

  /**
   * Merges the page at {@code level} on the saved path with a neighbour, if the page has become
   * small.
   */
  private void merge(int level) {
    if (level == 0) {
      lowerRoot();
      return;
    }
    int page = path[level];
    int parent = path[level - 1];
    PageMemory p = memory(parent);
    long pb = base(parent);
    if (used(page) > MERGE_BELOW) {
      return;
    }
    // A compaction moves to the right, so the left neighbour has already shrunk.
    int at = slot[level - 1];
    if ((at > 0 && join(parent, at - 1)) || (at + 1 < Page.count(p, pb) && join(parent, at))) {
      merge(level - 1);
    }
  }

  /** Joins child {@code left} of a writable page with the next child, if they fit into one page. */
  private boolean join(int parent, int left) {
    PageMemory p = memory(parent);
    long pb = base(parent);
    int leftPage = Page.child(p, Page.row(p, pb, left));
    int rightPage = Page.child(p, Page.row(p, pb, left + 1));
    if (used(leftPage) + used(rightPage) > MERGE_MAX + Page.PREFIX_MAX) {
      return false;
    }
    PageRows above = new PageRows(true);
    above.load(p, pb);
    PageRows rows = new PageRows(Page.isInner(memory(leftPage), base(leftPage)));
    rows.load(memory(leftPage), base(leftPage));
    int seam = rows.count;
    rows.load(memory(rightPage), base(rightPage));
    if (rows.inner) {
      rows.setKey(seam, above, left + 1);
    }
    if (rows.size(0, rows.count) > MERGE_MAX) {
      return false;
    }
    if (!rows.inner) {
      discardTail(above.tailPage[left + 1]);
    }
    int merged = own(leftPage);
    write(rows, 0, rows.count, merged);
    discard(rightPage);
    above.setChild(left, merged, rows.alive());
    above.remove(left + 1);
    write(above, 0, above.count, parent);
    return true;
  }

  /** Replaces the root with its child for as long as the root has only one child. */
  private void lowerRoot() {
    while (true) {
      PageMemory s = memory(root);
      long b = base(root);
      if (!Page.isInner(s, b) || Page.count(s, b) > 1) {
        return;
      }
      int child = Page.child(s, Page.row(s, b, 0));
      discard(root);
      root = child;
    }
  }

  /**
   * Returns a writable version of the page. A page from an earlier batch is copied first, and the
   * copy replaces it.
   */
  private int own(int page) {
    if (isOwn(page)) {
      return page;
    }
    int copy = slab.allocate();
    slab.copy(page, copy);
    Page.setEpoch(memory(copy), base(copy), reclamation.batch());
    reclamation.retire(page);
    return copy;
  }

  private int newPage() {
    int page = slab.allocate();
    Page.init(memory(page), base(page), false, reclamation.batch());
    gapBytes += Page.CAPACITY;
    return page;
  }

  private void write(PageRows rows, int from, int to, int page) {
    gapBytes += used(page);
    rows.write(from, to, memory(page), base(page), reclamation.batch());
    gapBytes -= used(page);
  }

  /** Whether the current batch has written the page. */
  boolean isOwn(int page) {
    return Page.epoch(memory(page), base(page)) == reclamation.batch();
  }

  /** Discards a page of the tree. A page that was never published is freed at once. */
  private void discard(int page) {
    gapBytes -= Page.CAPACITY - used(page);
    if (isOwn(page)) {
      slab.free(page);
    } else {
      reclamation.retire(page);
    }
  }

  /** Discards the overflow pages of a long key after the key has been removed from the tree. */
  void discardTail(int first) {
    for (int page = first; page != 0; ) {
      int next = OverflowKeys.next(slab, page);
      reclamation.retire(page);
      page = next;
    }
  }

  int used(int page) {
    return Page.used(memory(page), base(page));
  }

  private PageMemory memory(int page) {
    return slab.memory(page);
  }

  private static long base(int page) {
    return PageSlab.base(page);
  }
}
