// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which published states are being read: each open view holds one padded slot, which
 * contains the epoch of the view's state.
 *
 * <p>Readers claim a slot with a compare-and-set and clear it with a release store; the writer only
 * reads the slots. If all slots of a block are taken another block is appended, so a reader never
 * waits. The callers bound the number of open views.
 */
final class ReaderSlots {

  /**
   * The distance between slots: 16 longs, or 128 bytes. CPUs prefetch cache lines in pairs, so each
   * reader gets two lines to itself.
   */
  private static final int STRIDE = 16;

  private static final int PER_BLOCK = 64;

  private static final VarHandle SLOT = MethodHandles.arrayElementVarHandle(long[].class);

  private final Block first = new Block();

  /** A fixed-size group of reader slots. */
  static final class Block {
    private static final VarHandle NEXT;

    static {
      try {
        NEXT = MethodHandles.lookup().findVarHandle(Block.class, "next", Block.class);
      } catch (ReflectiveOperationException e) {
        throw new ExceptionInInitializerError(e);
      }
    }

    private final long[] slots = new long[(PER_BLOCK + 1) * STRIDE];

    /** The next block. It is set once, by compare-and-set, and any thread may read it. */
    private volatile @Nullable Block next;

    /**
     * Claims a free slot for {@code epoch} and returns its index, or -1 if all slots in this block
     * are taken.
     */
    int claim(long epoch) {
      for (int i = 1; i <= PER_BLOCK; i++) {
        int slot = i * STRIDE;
        // Check with a read first. Even a failed compare-and-set would move the cache line between
        // cores.
        if ((long) SLOT.getOpaque(slots, slot) == 0 && SLOT.compareAndSet(slots, slot, 0L, epoch)) {
          return slot;
        }
      }
      return -1;
    }

    /**
     * Frees the slot. The release store ensures that the reader has finished reading before the
     * writer sees the slot as free.
     */
    void release(int slot) {
      SLOT.setRelease(slots, slot, 0L);
    }

    Block nextOrNew() {
      Block present = next;
      if (present == null) {
        NEXT.compareAndSet(this, null, new Block());
        present = next;
      }
      return java.util.Objects.requireNonNull(present);
    }
  }

  Block first() {
    return first;
  }

  /**
   * Returns the oldest epoch that an open view is reading. The argument serves as an upper bound on
   * the result, and is returned if no view is open.
   */
  long oldest(long none) {
    long oldest = none;
    for (Block block = first; block != null; block = block.next) {
      for (int i = 1; i <= PER_BLOCK; i++) {
        long epoch = (long) SLOT.getVolatile(block.slots, i * STRIDE);
        if (epoch != 0 && epoch < oldest) {
          oldest = epoch;
        }
      }
    }
    return oldest;
  }

  /** The number of open views. */
  int open() {
    int open = 0;
    for (Block block = first; block != null; block = block.next) {
      for (int i = 1; i <= PER_BLOCK; i++) {
        open += (long) SLOT.getVolatile(block.slots, i * STRIDE) == 0 ? 0 : 1;
      }
    }
    return open;
  }
}
