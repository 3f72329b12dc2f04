// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import io.cairn.spi.environment.OnLane;
import java.util.Arrays;
import java.util.function.IntConsumer;

/**
 * Compacts a key's history in several steps, when the history is too long for a single step.
 *
 * <p>The surviving records are copied into a new chain. Between two steps the writer may put
 * further records on top of the old chain. So the copying proceeds in rounds: each round copies the
 * records that were added during the previous round. When no record was added during a round, the
 * new chain replaces the old one. After that, the old records are released, and the dropped records
 * are reported, oldest first.
 */
@OnLane("apply")
final class LongChain {
  private enum Phase {
    /** Lists the records to copy in the current round of copying. */
    LIST,
    /** Copies the listed records, oldest first. */
    COPY,
    /** Releases the old records that have been copied to the new chain. */
    RELEASE,
    /** Lists the dropped records. */
    FOLLOW,
    /** Reports and releases the dropped records. */
    DROP,
    DONE
  }

  private final PageSlab slab;
  private final TreeEditor editor;
  private final HistoryPages history;
  private final long compactRevision;
  private final byte[] key;

  /**
   * The ids of the original records that survive the compaction. They are grouped by round of
   * copying, newest first within each round.
   */
  private final RecordIds kept = new RecordIds();

  /** The dropped records, newest first. */
  private final RecordIds gone = new RecordIds();

  private Phase phase;

  /**
   * The record that was at the head of the history chain at the start of the current round. The
   * round covers the records between this record and {@link #copied}.
   */
  private int chain;

  private int copied;

  /** The position in {@link #kept} where the current round of copying begins. */
  private int round;

  /** The next record to list. */
  private int next;

  /** The next position in {@link #kept} or {@link #gone}. */
  private int at;

  /**
   * The record at which the chain is truncated, or 0 if there is none. This record and all older
   * records are dropped.
   */
  private int tail;

  private int copy;

  /**
   * Starts compacting a key's history. At least one of its records must be due for removal.
   *
   * @param superseded whether the key's newest record is at or below the compact revision
   */
  LongChain(
      PageSlab slab,
      TreeEditor editor,
      HistoryPages history,
      long compactRevision,
      byte[] key,
      boolean superseded) {
    this.slab = slab;
    this.editor = editor;
    this.history = history;
    this.compactRevision = compactRevision;
    this.key = key;
    this.chain = row().link();
    this.next = chain;
    this.phase = Phase.LIST;
    if (superseded) {
      // Copy the surviving records immediately; there are only a few. Which records survive depends
      // on the key's newest record. If copying were deferred, a write could push that record into
      // the history chain in the meantime.
      sortOlder(true);
      at = kept.size();
      while (phase != Phase.RELEASE) {
        phase = copyNext();
      }
    }
  }

  /**
   * Whether a record survives the compaction. {@code found} is true if the record had already been
   * superseded as of the compact revision.
   */
  static boolean stays(PageSlab slab, int id, long compactRevision, boolean found) {
    long main = HistoryPages.main(slab, id);
    boolean tombstone = HistoryPages.version(slab, id) == 0;
    return main > compactRevision || (tombstone ? main == compactRevision : !found);
  }

  boolean isDone() {
    return phase == Phase.DONE;
  }

  int keyLength() {
    return key.length;
  }

  /**
   * Processes up to {@code steps} records, and returns the number processed.
   *
   * @param drop reports and releases a record
   */
  int step(int steps, IntConsumer drop) {
    int taken = 0;
    while (taken < steps && phase != Phase.DONE) {
      taken++;
      phase =
          switch (phase) {
            case LIST -> listNext();
            case COPY -> copyNext();
            case RELEASE -> releaseNext();
            case FOLLOW -> followNext();
            case DROP -> dropNext(drop);
            case DONE -> Phase.DONE;
          };
    }
    return taken;
  }

  private Phase listNext() {
    if (next != copied && HistoryPages.main(slab, next) > compactRevision) {
      kept.add(next);
      next = HistoryPages.link(slab, next);
      return Phase.LIST;
    }
    if (next != copied) {
      sortOlder(false);
    }
    at = kept.size();
    return Phase.COPY;
  }

  /**
   * Decides which records to keep and which to drop, starting at {@link #next}. All these records
   * are at or below the compact revision.
   */
  private void sortOlder(boolean superseded) {
    boolean found = superseded;
    for (int id = next; id != 0; id = HistoryPages.link(slab, id)) {
      if (stays(slab, id, compactRevision, found)) {
        kept.add(id);
      } else if (HistoryPages.main(slab, id) == compactRevision) {
        gone.add(id);
      } else {
        tail = id;
        return;
      }
      found = true;
    }
  }

  private Phase copyNext() {
    if (at > round) {
      int id = kept.get(--at);
      copy = history.pushCopy(id, copy);
      return Phase.COPY;
    }
    Row row = row();
    if (row.link() == chain) {
      replaceChain();
      at = 0;
      return Phase.RELEASE;
    }
    copied = chain;
    chain = row.link();
    next = chain;
    round = kept.size();
    return Phase.LIST;
  }

  private Phase releaseNext() {
    if (at < kept.size()) {
      history.release(kept.get(at++));
      return Phase.RELEASE;
    }
    next = tail;
    return Phase.FOLLOW;
  }

  private Phase followNext() {
    if (next != 0) {
      gone.add(next);
      next = HistoryPages.link(slab, next);
      return Phase.FOLLOW;
    }
    at = gone.size();
    return Phase.DROP;
  }

  private Phase dropNext(IntConsumer drop) {
    if (at == 0) {
      return Phase.DONE;
    }
    drop.accept(gone.get(--at));
    return Phase.DROP;
  }

  /** The key's position in its leaf, and the link to the key's history chain. */
  private record Row(int position, int link) {}

  private Row row() {
    return row(Tree.leaf(slab, editor.root(), key, 0, key.length));
  }

  private Row row(int leaf) {
    PageMemory s = slab.memory(leaf);
    long b = PageSlab.base(leaf);
    int position = PageKeys.find(slab, s, b, key, 0, key.length);
    return new Row(position, Page.link(s, b, Page.row(s, b, position)));
  }

  private void replaceChain() {
    int leaf = editor.descend(key, 0, key.length);
    PageMemory s = slab.memory(leaf);
    long b = PageSlab.base(leaf);
    int position = row(leaf).position();
    long row = Page.row(s, b, position);
    editor.update(
        position,
        Page.create(s, b, row),
        Page.mod(s, b, row),
        Page.version(s, b, row),
        Page.sub(s, b, row),
        Page.valueLength(s, b, row),
        Page.lease(s, b, row),
        copy);
  }

  /** A list that grows without copying its elements. */
  private static final class RecordIds {
    private static final int CHUNK = 4096;

    private int[][] chunks = new int[4][];
    private int size;

    void add(int id) {
      int chunk = size / CHUNK;
      if (chunk == chunks.length) {
        chunks = Arrays.copyOf(chunks, 2 * chunk);
      }
      if (size % CHUNK == 0) {
        chunks[chunk] = new int[CHUNK];
      }
      chunks[chunk][size++ % CHUNK] = id;
    }

    int get(int i) {
      return chunks[i / CHUNK][i % CHUNK];
    }

    int size() {
      return size;
    }
  }
}
