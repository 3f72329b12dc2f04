// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the leaves of an index in key order, a piece at a time, for {@link LeafDecoder}.
 *
 * <p>A long-lived view would retain every page that the writer replaces. Each piece is therefore
 * read from the latest state, and different leaves may reflect different revisions. The index must
 * not be compacted between the first piece and the last. Without compaction, history records and
 * the tails of long keys stay where they are. So the position of the encoder is valid in every
 * later state. Rows may move between leaves, and those that have been encoded are left out.
 *
 * <p>The encoding is a sequence of items, none of which spans two pieces. A leaf is followed by the
 * items of its rows, in the order of the rows: first the tail of a long key, then the history. The
 * spans of the {@link RevisionCodes} come last, unless each revision is its own code.
 *
 * <table>
 *   <caption>Items</caption>
 *   <tr><th>leaf</th><td>the page without its free space: header and rows, then the key heap</td></tr>
 *   <tr><th>tail</th><td>a page of the tail, without its link</td></tr>
 *   <tr><th>history record</th><td>main revision, create revision, version, size, and {@code 2 *
 * subRevision + more}, where {@code more} is 1 if an older record follows and 0 otherwise. Each is
 * a variable-length integer</td></tr>
 *   <tr><th>span</th><td>a byte that begins no leaf: 1 for an ordered span, and otherwise 2. Then
 * its revision, code and length as variable-length integers</td></tr>
 * </table>
 */
@OnLane("owner")
public final class LeafEncoder {
  /** The version of the encoding. It also covers the layout of {@link Page}. */
  public static final int VERSION = 4;

  /** The version that differs only in having no spans. */
  private static final int VERSION_WITHOUT_SPANS = 3;

  /** The oldest version that can be decoded. It also has no {@link DeletedPut}. */
  public static final int VERSION_MIN = 2;

  /** The maximum size of one encoded item: a leaf, a page of a long key, or a history record. */
  public static final int ITEM_BYTES_MAX = Page.SIZE;

  static final byte ORDERED_SPAN = 1;
  static final byte UNORDERED_SPAN = 2;

  private final PageSlab slab;

  /**
   * A copy of the current leaf. The copy is needed because the writer may replace the leaf between
   * two calls to {@link #encode}.
   */
  private final PageMemory leaf = new PageMemory(MemorySegment.ofArray(new byte[Page.SIZE]));

  /** The start of the key range of the next leaf; null after the last leaf. */
  private @Nullable Bytes fence = Bytes.EMPTY;

  /** The spans of the state from which the last leaf was copied. */
  private List<RevisionCodes.Span> spans = List.of();

  private int nextSpan;
  private int nextRow;
  private int tailPage;
  private int tailBytes;
  private int chain;

  /** Creates an encoder that is positioned before the first leaf of {@code index}. */
  public LeafEncoder(KeyIndex index) {
    this.slab = index.slab();
  }

  /**
   * Appends items to {@code out} until fewer than {@link #ITEM_BYTES_MAX} bytes remain or the whole
   * index is encoded.
   *
   * @param view a state of the index, not older than the state of the previous call
   * @param out an array-backed buffer with at least {@link #ITEM_BYTES_MAX} bytes remaining
   * @return false if the whole index has been encoded; then the call may have appended nothing
   */
  public boolean encode(IndexView view, ByteBuffer out) {
    while (out.remaining() >= ITEM_BYTES_MAX) {
      if (tailPage != 0) {
        encodeTailPage(out);
      } else if (chain != 0) {
        encodeRecord(out);
      } else if (nextRow < Page.count(leaf, 0)) {
        long row = Page.row(leaf, 0, nextRow++);
        tailPage = PageKeys.tailPage(leaf, 0, row);
        tailBytes = PageKeys.tailLength(leaf, 0, row);
        chain = Page.link(leaf, 0, row);
      } else if (fence != null) {
        encodeLeaf(view, fence, out);
      } else if (nextSpan < spans.size()) {
        encodeSpan(spans.get(nextSpan++), out);
      } else {
        return false;
      }
    }
    return true;
  }

  /** The oldest version that describes the complete output, so that older releases can use it. */
  public int version() {
    return spans.isEmpty() ? VERSION_WITHOUT_SPANS : VERSION;
  }

  private static void encodeSpan(RevisionCodes.Span span, ByteBuffer out) {
    out.put(span.isOrdered() ? ORDERED_SPAN : UNORDERED_SPAN);
    appendNumber(span.revision(), out);
    appendNumber(span.code(), out);
    appendNumber(span.length(), out);
  }

  private void encodeLeaf(IndexView view, Bytes from, ByteBuffer out) {
    Tree.Place place = Tree.place(slab, view.root().page(), from);
    slab.memory(place.leaf()).copy(PageSlab.base(place.leaf()), leaf, 0, Page.SIZE);
    int found = PageKeys.find(slab, leaf, 0, from.array(), from.offset(), from.length());
    int encoded = found >= 0 ? found : -found - 1;
    if (encoded > 0) {
      PageRows rows = new PageRows(false);
      rows.load(leaf, 0);
      rows.write(encoded, rows.count, leaf, 0, Page.epoch(leaf, 0));
    }
    fence = place.fence();
    if (fence == null && !view.codes().isIdentity()) {
      spans = view.codes().spans();
    }
    nextRow = 0;
    int count = Page.count(leaf, 0);
    if (count > 0) {
      append(leaf, 0, (int) Page.row(leaf, 0, count), out);
      append(leaf, Page.heap(leaf, 0), Page.HEAP_END - Page.heap(leaf, 0), out);
    }
  }

  private void encodeTailPage(ByteBuffer out) {
    int length = Math.min(tailBytes, OverflowKeys.PER_PAGE);
    append(slab.memory(tailPage), PageSlab.base(tailPage) + OverflowKeys.HEADER, length, out);
    tailBytes -= length;
    tailPage = OverflowKeys.next(slab, tailPage);
  }

  private void encodeRecord(ByteBuffer out) {
    int older = HistoryPages.link(slab, chain);
    appendNumber(HistoryPages.main(slab, chain), out);
    appendNumber(HistoryPages.create(slab, chain), out);
    appendNumber(HistoryPages.version(slab, chain), out);
    appendNumber(HistoryPages.size(slab, chain), out);
    appendNumber(2L * HistoryPages.sub(slab, chain) + (older == 0 ? 0 : 1), out);
    chain = older;
  }

  @SuppressWarnings("ByteBufferBackingArray") // The code adds the buffer's array offset.
  private static void append(PageMemory memory, long at, int length, ByteBuffer out) {
    memory.read(at, out.array(), out.arrayOffset() + out.position(), length);
    out.position(out.position() + length);
  }

  /**
   * Appends a variable-length integer with seven bits per byte, lowest bits first. A byte has its
   * high bit set if more bytes follow.
   */
  private static void appendNumber(long number, ByteBuffer out) {
    long rest = number;
    for (; rest >>> 7 != 0; rest >>>= 7) {
      out.put((byte) (rest | 0x80));
    }
    out.put((byte) rest);
  }
}
