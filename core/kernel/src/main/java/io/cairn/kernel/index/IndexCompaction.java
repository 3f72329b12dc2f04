// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Incrementally drops the records that are invisible to reads at or above the compact revision.
 *
 * <p>Only records at or below the compact revision are affected. For each key, the newest such
 * record survives if it is a put. A tombstone at exactly the compact revision also survives, so
 * that a watch from that revision still sees the deletion. The other affected records are dropped.
 * A key with no remaining records is dropped too.
 *
 * <p>A chain from which a record is dropped is rewritten. A long chain is rewritten in pieces
 * ({@link LongChain}), because writes have to wait while a step runs. Other chains are only read.
 * Finally the leaves of both trees are packed.
 *
 * <p>The writer may write between two steps; the compaction continues after the last key it has
 * processed. The changes of a step are published with the writer's current batch, and earlier
 * states stay intact for their readers.
 */
@OnLane("apply")
public final class IndexCompaction {

  /**
   * A history chain with more records than this is considered long, and is compacted over several
   * steps. For comparison, a page has at most about two hundred keys.
   */
  static final int LONG = 256;

  private final PageSlab slab;
  private final TreeEditor editor;
  private final HistoryPages history;
  private final List<LeafPacking.Pass> packing;
  private final RevisionCodes codes;
  private final long compactRevision;

  /** The code of the compact revision. */
  private final long floor;

  private final int longFrom;
  private final RecordCounts counts;
  private final PageRows rows = new PageRows(false);

  /** The key at which compaction continues; null once every key has been processed. */
  private @Nullable Bytes position = Bytes.EMPTY;

  /**
   * The long history chain that is being compacted, if any. Its key is in the leaf at {@link
   * #position}. The rest of that leaf is compacted after this chain.
   */
  private @Nullable LongChain longChain;

  /** The records that survive in the history chain being compacted, newest first. */
  private int[] kept = new int[16];

  private int keptCount;
  private int[] gone = new int[16];
  private int goneCount;
  private int visited;
  private long dropped;

  IndexCompaction(
      PageSlab slab,
      TreeEditor editor,
      HistoryPages history,
      List<LeafPacking.Pass> packing,
      RevisionCodes codes,
      long compactRevision,
      int longFrom,
      RecordCounts counts) {
    this.counts = counts;
    this.slab = slab;
    this.editor = editor;
    this.history = history;
    this.packing = packing;
    this.codes = codes;
    this.compactRevision = compactRevision;
    this.floor = codes.code(compactRevision);
    this.longFrom = longFrom;
  }

  /** The oldest revision that can still be read after this compaction. */
  @OnLane("any")
  public long compactRevision() {
    return compactRevision;
  }

  /** How many records have been reported as dropped so far. */
  @OnLane("compaction")
  public long dropped() {
    return dropped;
  }

  /**
   * Processes about {@code records} records, and reports those that it drops. A step may process
   * more records, because it always finishes the current page. Only long history chains are spread
   * over several steps.
   *
   * @return whether anything is left to do
   */
  public boolean step(int records, DroppedRecords sink) {
    visited = 0;
    while (position != null && visited < records) {
      LongChain chain = longChain;
      if (chain == null) {
        position = compactLeaf(position, sink);
      } else {
        visited += chain.step(records - visited, id -> drop(id, chain.keyLength(), sink));
        longChain = chain.isDone() ? null : chain;
      }
    }
    for (LeafPacking.Pass pass : packing) {
      while (!pass.isDone() && visited < records) {
        visited += pass.step();
      }
    }
    return !packing.getLast().isDone();
  }

  /**
   * Compacts the leaf that holds {@code from}. Returns the first key of the next leaf, or {@code
   * from} if a long chain must be compacted first.
   */
  private @Nullable Bytes compactLeaf(Bytes from, DroppedRecords sink) {
    Tree.Place place = Tree.place(slab, editor.root(), from);
    PageMemory s = slab.memory(place.leaf());
    long b = PageSlab.base(place.leaf());
    visited += Page.count(s, b);
    longChain = findLongChain(place.leaf());
    if (longChain != null) {
      return from;
    }
    if (!needsWork(s, b)) {
      return place.fence();
    }
    int leaf = editor.descend(from.array(), from.offset(), from.length());
    rows.clear();
    rows.load(slab.memory(leaf), PageSlab.base(leaf));
    for (int i = 0; i < rows.count; ) {
      if (compactRow(i, sink)) {
        i++;
      } else {
        editor.discardTail(rows.tailPage[i]);
        rows.remove(i);
      }
    }
    editor.shrink(rows);
    return place.fence();
  }

  /**
   * Searches the leaf backwards for a long history chain that needs compaction, and starts
   * compacting the chain. Returns null if there is none.
   */
  private @Nullable LongChain findLongChain(int leaf) {
    PageMemory s = slab.memory(leaf);
    long b = PageSlab.base(leaf);
    if (Page.linkWidth(s, b) == 0) {
      return null;
    }
    for (int i = Page.count(s, b) - 1; i >= 0; i--) {
      long row = Page.row(s, b, i);
      int link = Page.link(s, b, row);
      boolean superseded = Page.mod(s, b, row) <= floor;
      if (link != 0
          && HistoryPages.isLongerThan(slab, link, longFrom)
          && loses(HistoryPages.seek(slab, link, floor), superseded)) {
        return new LongChain(slab, editor, history, floor, Tree.key(slab, leaf, i), superseded);
      }
    }
    return null;
  }

  private boolean needsWork(PageMemory s, long b) {
    for (int i = Page.count(s, b) - 1; i >= 0; i--) {
      long row = Page.row(s, b, i);
      long mod = Page.mod(s, b, row);
      boolean tombstone = Page.version(s, b, row) == 0;
      if (tombstone && mod < floor) {
        return true;
      }
      if (mod == floor && Page.isFolded(s, b, row)) {
        return true;
      }
      int link = Page.link(s, b, row);
      if (link != 0 && trims(link, mod <= floor)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether a history chain must be rewritten, either to drop records or to move them off a mostly
   * empty page.
   *
   * @param superseded whether a newer record, written at or before the compact revision, supersedes
   *     the whole chain
   */
  private boolean trims(int link, boolean superseded) {
    int reached = HistoryPages.seek(slab, link, floor);
    visited++;
    return reached != 0
        && (loses(reached, superseded)
            || (history.isSparse(reached) && !HistoryPages.isLongerThan(slab, link, longFrom)));
  }

  /**
   * Whether {@code newest} or any older record must be dropped. {@code newest} must be at or below
   * the compact revision.
   */
  private boolean loses(int newest, boolean superseded) {
    boolean found = superseded;
    for (int id = newest; id != 0; id = HistoryPages.link(slab, id)) {
      if (!LongChain.stays(slab, id, floor, found)) {
        return true;
      }
      found = true;
    }
    return false;
  }

  /** Walks a chain, newest record first, and separates the records to keep from those to drop. */
  private void split(int link, boolean superseded) {
    boolean found = superseded;
    keptCount = 0;
    goneCount = 0;
    for (int id = link; id != 0; id = HistoryPages.link(slab, id)) {
      if (LongChain.stays(slab, id, floor, found)) {
        if (keptCount == kept.length) {
          kept = Arrays.copyOf(kept, keptCount * 2);
        }
        kept[keptCount++] = id;
      } else {
        if (goneCount == gone.length) {
          gone = Arrays.copyOf(gone, goneCount * 2);
        }
        gone[goneCount++] = id;
      }
      found |= HistoryPages.main(slab, id) <= floor;
    }
    visited += keptCount + goneCount;
  }

  /** Compacts the history of an unpacked row. Returns whether the key remains in the index. */
  private boolean compactRow(int i, DroppedRecords sink) {
    int link = rows.link[i];
    boolean superseded = rows.mod[i] <= floor;
    int keyLength = rows.length[i] + rows.tailLength[i];
    DeletedPut put = DeletedPut.of(rows, i);
    if (put != null) {
      if (superseded) {
        dropped++;
        counts.dropPut(RecordSize.counted(keyLength, rows.valueLength[i]));
        sink.dropped(codes.revision(put.record().modRevision()), put.record().sub(), false);
        rows.setColumns(i, 0, rows.mod[i], 0, rows.sub[i], 0, 0, 0);
      }
    } else if (link != 0 && trims(link, superseded)) {
      split(link, superseded);
      rows.link[i] = rewriteChain(keyLength, sink);
    }
    boolean stays = rows.version[i] != 0 || rows.mod[i] >= floor;
    if (!stays) {
      dropped++;
      counts.addDeletions(-1, keyLength);
      sink.dropped(codes.revision(rows.mod[i]), rows.sub[i], true);
    }
    return stays;
  }

  /**
   * Copies the surviving records into a new chain, reports the dropped records to {@code sink}, and
   * releases the old chain.
   */
  private int rewriteChain(int keyLength, DroppedRecords sink) {
    int link = 0;
    for (int i = keptCount - 1; i >= 0; i--) {
      int id = kept[i];
      link = history.pushCopy(id, link);
      history.release(id);
    }
    for (int i = goneCount - 1; i >= 0; i--) {
      drop(gone[i], keyLength, sink);
    }
    return link;
  }

  private void drop(int id, int keyLength, DroppedRecords sink) {
    dropped++;
    boolean isDeletion = HistoryPages.version(slab, id) == 0;
    if (isDeletion) {
      counts.addDeletions(-1, keyLength);
    } else {
      counts.dropPut(RecordSize.counted(keyLength, slab, id));
    }
    sink.dropped(
        codes.revision(HistoryPages.main(slab, id)), HistoryPages.sub(slab, id), isDeletion);
    history.release(id);
  }
}
