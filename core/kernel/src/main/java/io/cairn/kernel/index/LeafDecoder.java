// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import io.cairn.spi.environment.OnLane;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Fills an empty index with the output of a {@link LeafEncoder}. Leaves are copied as they are. The
 * inner pages and the tree of leased keys are rebuilt from the leaves.
 */
@OnLane("caller")
public final class LeafDecoder {
  /**
   * Supplies the output buffers ("pieces") of a {@link LeafEncoder}. The buffers must be unchanged
   * and in their original order.
   */
  @FunctionalInterface
  public interface Pieces {
    /**
     * Returns the next non-empty piece of the encoded index in an array-backed buffer, or null
     * after the last piece.
     */
    @Nullable ByteBuffer next() throws IOException;
  }

  private final IndexLoader loader;
  private final PageSlab slab;
  private final long batch;
  private final Pieces pieces;
  private final HistoryPages history;

  /**
   * Temporary storage for reversing one history chain. Records arrive newest first, but must be
   * pushed oldest first.
   */
  private final HistoryPages reversed;

  /**
   * Holds one row for each leaf, with the leaf's page number and separator key. The first leaf has
   * no separator.
   */
  private final PageRows leaves = new PageRows(true);

  private final PageRows neighbours = new PageRows(false);
  private ByteBuffer in = ByteBuffer.allocate(0);

  private LeafDecoder(KeyIndex index, Pieces pieces) {
    this.loader = index.loader(0);
    this.slab = index.slab();
    this.batch = index.reclamation().batch();
    this.pieces = pieces;
    this.history = new HistoryPages(slab, slab::free);
    this.reversed = new HistoryPages(slab, slab::free);
  }

  /**
   * Loads the encoded keys into {@code index}, which must be empty. The new pages belong to the
   * writer's current, unpublished batch, so the caller can still modify them in place. The caller
   * must publish that batch. After a failure the index can only be closed.
   *
   * @param revision that of the state from which the last piece was encoded
   */
  public static void decode(KeyIndex index, long revision, Pieces pieces) throws IOException {
    index.coder().restore(new LeafDecoder(index, pieces).decodeAll(), revision);
  }

  private RevisionCodes decodeAll() throws IOException {
    List<RevisionCodes.Span> spans = new ArrayList<>();
    while (hasItem()) {
      if (in.get(in.position()) == 0) {
        addLeaf(decodeLeaf());
      } else {
        boolean isOrdered = in.get() == LeafEncoder.ORDERED_SPAN;
        spans.add(new RevisionCodes.Span(takeNumber(), takeNumber(), takeNumber(), isOrdered));
      }
    }
    history.seal();
    reversed.seal();
    loader.install(leaves);
    return spans.isEmpty() ? RevisionCodes.IDENTITY : new RevisionCodes(spans);
  }

  private int decodeLeaf() throws IOException {
    int page = slab.allocate();
    PageMemory s = slab.memory(page);
    long b = PageSlab.base(page);
    take(s, b, Page.HEADER);
    int count = Page.count(s, b);
    take(s, b + Page.HEADER, count * Page.rowSize(s, b));
    take(s, b + Page.heap(s, b), Page.HEAP_END - Page.heap(s, b));
    Page.setEpoch(s, b, batch);
    for (int i = 0; i < count; i++) {
      long row = Page.row(s, b, i);
      if (PageKeys.hasTail(s, row)) {
        PageKeys.setTailPage(s, b, row, decodeTail(PageKeys.tailLength(s, b, row)));
      }
      if (Page.link(s, b, row) != 0) {
        Page.setLink(s, b, row, decodeChain());
      }
    }
    return page;
  }

  private int decodeTail(int length) throws IOException {
    byte[] tail = new byte[length];
    for (int at = 0; at < length; at += OverflowKeys.PER_PAGE) {
      requireItem();
      in.get(tail, at, Math.min(length - at, OverflowKeys.PER_PAGE));
    }
    return OverflowKeys.write(slab, tail, 0, length);
  }

  private int decodeChain() throws IOException {
    int newer = 0;
    while (true) {
      requireItem();
      long main = takeNumber();
      long create = takeNumber();
      long version = takeNumber();
      long size = takeNumber();
      long subAndMore = takeNumber();
      int sub = (int) (subAndMore >>> 1);
      if ((subAndMore & 1) == 0) {
        return pushAll(newer, history.push(create, main, version, sub, size, 0));
      }
      newer = reversed.push(create, main, version, sub, size, newer);
    }
  }

  /**
   * Moves the temporary records onto the chain whose head is {@code below}, and returns the new
   * head. The records are pushed from oldest to newest, starting at {@code oldest}.
   */
  private int pushAll(int oldest, int below) {
    int chain = below;
    for (int id = oldest; id != 0; ) {
      chain = history.pushCopy(id, chain);
      int newer = HistoryPages.link(slab, id);
      reversed.release(id);
      id = newer;
    }
    return chain;
  }

  private void addLeaf(int page) {
    if (leaves.count == 0) {
      leaves.insert(0, new byte[0], 0, 0, 0, 0);
    } else {
      int previous = leaves.link[leaves.count - 1];
      neighbours.clear();
      addNeighbour(previous, Page.count(slab.memory(previous), PageSlab.base(previous)) - 1);
      addNeighbour(page, 0);
      leaves.addSeparator(slab, neighbours, 1);
    }
    leaves.setChild(leaves.count - 1, page, Tree.alive(slab, page));
  }

  private void addNeighbour(int page, int i) {
    PageMemory s = slab.memory(page);
    long b = PageSlab.base(page);
    long row = Page.row(s, b, i);
    byte[] key = Tree.key(slab, page, i);
    int tail = PageKeys.tailLength(s, b, row);
    neighbours.insert(
        neighbours.count, key, 0, key.length - tail, PageKeys.tailPage(s, b, row), tail);
  }

  private boolean hasItem() throws IOException {
    if (!in.hasRemaining()) {
      ByteBuffer next = pieces.next();
      if (next == null) {
        return false;
      }
      in = next;
    }
    return true;
  }

  private void requireItem() throws IOException {
    if (!hasItem()) {
      throw new EOFException("the data ends within a leaf");
    }
  }

  @SuppressWarnings("ByteBufferBackingArray") // The code adds the buffer's array offset.
  private void take(PageMemory memory, long at, int length) {
    memory.write(at, in.array(), in.arrayOffset() + in.position(), length);
    in.position(in.position() + length);
  }

  private long takeNumber() {
    long number = 0;
    for (int shift = 0; ; shift += 7) {
      byte next = in.get();
      number |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return number;
      }
    }
  }
}
