// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import io.cairn.internal.InvariantViolation;
import java.lang.foreign.Arena;
import java.util.Arrays;

/**
 * Off-heap memory in pages of 4 KiB, identified by page numbers.
 *
 * <p>Memory is allocated in chunks of 1 MiB that are kept until the slab is closed; freed pages are
 * reused before a new chunk is allocated. Page 0 is never used, so that 0 can mean "none" in links.
 *
 * <p><b>Threads.</b> {@link #allocate} and {@link #free} take a lock, because a bulk load has one
 * thread per partition; otherwise only the writer calls them. {@link #memory} takes no lock. This
 * is safe because {@code allocate} stores a new chunk before returning any of its pages. If a page
 * number is safely published to another thread, that thread also sees the page's chunk.
 */
final class PageSlab implements AutoCloseable {

  private static final int CHUNK_BITS = 8;
  private static final int PAGES_PER_CHUNK = 1 << CHUNK_BITS;
  private static final long CHUNK_BYTES = (long) PAGES_PER_CHUNK * Page.SIZE;

  /**
   * The maximum number of pages, 64 GiB in total. A history link has 32 bits, of which 8 select the
   * slot within a page. That leaves 24 bits for the page number.
   */
  private static final int PAGES_MAX = 1 << (Integer.SIZE - HistoryPages.SLOT_BITS);

  private final Arena arena = Arena.ofShared();
  private PageMemory[] chunks = {};
  private int[] free = new int[64];
  private int freeCount;
  private int fresh = 1;

  /** Allocates a page with undefined content. */
  synchronized int allocate() {
    if (freeCount > 0) {
      return free[--freeCount];
    }
    InvariantViolation.check(fresh < PAGES_MAX, "the key index stays below 64 GiB");
    if (fresh >>> CHUNK_BITS == chunks.length) {
      PageMemory[] grown = Arrays.copyOf(chunks, chunks.length + 1);
      grown[chunks.length] = new PageMemory(arena.allocate(CHUNK_BYTES, 64));
      chunks = grown;
    }
    return fresh++;
  }

  /** Frees a page that no reader can reach. */
  synchronized void free(int page) {
    if (freeCount == free.length) {
      free = Arrays.copyOf(free, freeCount * 2);
    }
    free[freeCount++] = page;
  }

  /** The chunk that holds {@code page}. */
  PageMemory memory(int page) {
    return chunks[page >>> CHUNK_BITS];
  }

  /** Returns the offset of {@code page} within its memory chunk. */
  static long base(int page) {
    return (long) (page & (PAGES_PER_CHUNK - 1)) * Page.SIZE;
  }

  /** Copies the whole content of one page into another. */
  void copy(int from, int to) {
    memory(from).copy(base(from), memory(to), base(to), Page.SIZE);
  }

  /** The number of pages in use. */
  synchronized int pagesUsed() {
    return fresh - 1 - freeCount;
  }

  /** The number of bytes allocated from the system. */
  synchronized long bytesReserved() {
    return chunks.length * CHUNK_BYTES;
  }

  @Override
  public void close() {
    arena.close();
  }
}
