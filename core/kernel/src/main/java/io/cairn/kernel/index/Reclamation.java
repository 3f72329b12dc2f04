// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

/**
 * Defers freeing replaced pages until no reader can reach them (epoch-based reclamation).
 *
 * <p>When batch {@code n} replaces (retires) a page, the states up to {@code n - 1} may still use
 * that page. The page is freed once those states have no open views and accept no new views. A new
 * view may pin either of the last two published states. The older state is needed because the index
 * publishes a new root before the store does. In between, the store's readers still use the
 * previous root.
 *
 * <p>A reader announces its epoch in a slot and then reads {@link #pinnable}; the writer raises
 * {@code pinnable} and then reads the slots. All four are volatile accesses, so when a reader and
 * the writer run at the same time, at least one sees the other: either the view is refused or its
 * pages are kept.
 */
final class Reclamation {
  /**
   * A batch that has replaced this many pages gives up the older state, which the store has left by
   * then. Two large deletions in a row would otherwise hold three copies of the index.
   */
  private static final int LARGE_BATCH_PAGES = 32;

  private final PageSlab slab;
  private final ReaderSlots readers = new ReaderSlots();

  /** The oldest epoch that may be pinned. Written by the writer, read by readers. */
  private volatile long pinnable = 1;

  private long batch = 1;

  /**
   * A ring buffer of retired pages, oldest first. {@link #retiredBy} records which batch retired
   * each page.
   */
  private int[] pages = new int[256];

  private long[] retiredBy = new long[256];
  private int first;
  private int count;
  private int retiredInBatch;

  Reclamation(PageSlab slab) {
    this.slab = slab;
  }

  ReaderSlots readers() {
    return readers;
  }

  /**
   * The number of the batch that is being written. When the batch is published, this number becomes
   * the epoch of the new state.
   */
  long batch() {
    return batch;
  }

  /**
   * Whether a reader may use a view of {@code epoch}. Before this call, the reader must store the
   * epoch in its slot in {@link ReaderSlots}.
   */
  boolean mayRead(long epoch) {
    return epoch >= pinnable;
  }

  /** Refuses all new views. */
  void retireAll() {
    pinnable = Long.MAX_VALUE;
  }

  /** Queues a page to be freed later, because readers of published states may still use it. */
  void retire(int page) {
    if (++retiredInBatch % LARGE_BATCH_PAGES == 0) {
      freeBefore(Math.max(1, batch - 1));
    }
    if (count == pages.length) {
      grow();
    }
    int at = (first + count++) & (pages.length - 1);
    pages[at] = page;
    retiredBy[at] = batch;
  }

  private void grow() {
    int[] grownPages = new int[count * 2];
    long[] grownBatches = new long[count * 2];
    int ahead = pages.length - first;
    System.arraycopy(pages, first, grownPages, 0, ahead);
    System.arraycopy(pages, 0, grownPages, ahead, first);
    System.arraycopy(retiredBy, first, grownBatches, 0, ahead);
    System.arraycopy(retiredBy, 0, grownBatches, ahead, first);
    pages = grownPages;
    retiredBy = grownBatches;
    first = 0;
  }

  /**
   * Starts the next batch after the current one has been published, and frees the pages that no
   * reader can reach.
   */
  void nextBatch() {
    batch++;
    retiredInBatch = 0;
    freeBefore(Math.max(1, batch - 2));
  }

  private void freeBefore(long oldestPinnable) {
    if (count == 0) {
      // There are no pages to free, so readers may keep pinning older epochs. Leave `pinnable`
      // unchanged until a later batch retires a page.
      return;
    }
    pinnable = oldestPinnable;
    long oldest = readers.oldest(oldestPinnable);
    while (count > 0 && retiredBy[first] <= oldest) {
      slab.free(pages[first]);
      first = (first + 1) & (pages.length - 1);
      count--;
    }
  }

  /** The number of retired pages that have not been freed yet. */
  int waiting() {
    return count;
  }
}
