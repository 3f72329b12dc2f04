// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

/**
 * The memory that an index spends on deletions.
 *
 * @param addedBytes what deletions have added: wider rows, and the history records of their puts
 * @param keptBytes the rows of the tombstones at the compact revision, which a compaction keeps
 */
public record DeletionCost(long addedBytes, long keptBytes) {
  /** What an older revision takes of the index. */
  public static final int HISTORY_BYTES = 21;

  /** Measures the subtree under {@code page}. */
  static DeletionCost of(PageSlab slab, int page, long compactRevision) {
    PageMemory s = slab.memory(page);
    long b = PageSlab.base(page);
    if (!Page.isInner(s, b)) {
      return ofLeaf(s, b, compactRevision);
    }
    long added = 0;
    long kept = 0;
    for (int i = 0; i < Page.count(s, b); i++) {
      DeletionCost child = of(slab, Page.child(s, Page.row(s, b, i)), compactRevision);
      added += child.addedBytes;
      kept += child.keptBytes;
    }
    return new DeletionCost(added, kept);
  }

  private static DeletionCost ofLeaf(PageMemory s, long b, long compactRevision) {
    int count = Page.count(s, b);
    long added = 0;
    long kept = 0;
    // The columns that a deletion can widen, as the live keys need them.
    long revisions = 0;
    long subs = 0;
    int leaseWidth = 0;
    int linkWidth = 0;
    for (int i = 0; i < count; i++) {
      long row = Page.row(s, b, i);
      boolean hasHistory = Page.link(s, b, row) != 0;
      if (Page.version(s, b, row) != 0) {
        revisions |= Page.create(s, b, row) | Page.mod(s, b, row);
        subs |= Page.sub(s, b, row);
        leaseWidth = Math.max(leaseWidth, Page.width(Page.lease(s, b, row)));
        linkWidth = hasHistory ? Page.linkWidth(s, b) : linkWidth;
      } else if (Page.mod(s, b, row) == compactRevision) {
        int tail = PageKeys.hasTail(s, row) ? PageKeys.tailLength(s, b, row) : 0;
        kept += Page.SIZE / count + (long) Math.ceilDiv(tail, Page.SIZE) * Page.SIZE;
      } else {
        added += hasHistory ? HISTORY_BYTES : 0;
      }
    }
    int neededRow =
        Page.leafRow(
            Page.width(revisions),
            Page.versionWidth(s, b),
            Page.width(subs),
            Page.valueWidth(s, b),
            leaseWidth,
            linkWidth);
    boolean isWidened = Page.alive(s, b) < count;
    long widening = (long) count * (Page.rowSize(s, b) - neededRow);
    return new DeletionCost(added + (isWidened ? widening : 0), kept);
  }
}
