// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import io.cairn.internal.InvariantViolation;
import io.cairn.internal.Scale;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the index, batch by batch, and reads what it has written.
 *
 * <p>Readers see a batch only after {@link #publish}; a batch cannot be rolled back. The methods of
 * {@link IndexReader} read the state of the batch, so a transaction sees its own writes.
 *
 * <p><b>Threads.</b> The writer belongs to one lane. <b>Failure.</b> Writing a revision that is
 * older than the key's newest revision is an {@link InvariantViolation}.
 */
@OnLane("apply")
public final class IndexWriter implements IndexReader {
  /** Receives the revision of a value that a put replaces. */
  @FunctionalInterface
  public interface Replaced {
    void revision(long main, int sub);
  }

  private final KeyIndex index;
  private final PageSlab slab;
  private final TreeEditor editor;
  private final LeasedKeys leased;
  private final HistoryPages history;
  private final RevisionCoder coder;
  private final LeafPacking packing;
  private final RecordCounts counts = new RecordCounts();
  private long newest;

  IndexWriter(
      KeyIndex index,
      PageSlab slab,
      TreeEditor editor,
      LeasedKeys leased,
      HistoryPages history,
      RevisionCoder coder) {
    this.index = index;
    this.slab = slab;
    this.editor = editor;
    this.leased = leased;
    this.history = history;
    this.coder = coder;
    this.packing = new LeafPacking(slab, editor, index::isMemoryShort);
  }

  @Override
  public @Nullable KeyRecord get(Bytes key, long revision) {
    RevisionCodes codes = coder.codes();
    KeyRecord found = Tree.get(slab, editor.root(), key, codes.code(revision));
    return found == null ? null : codes.decode(found);
  }

  @Override
  public IndexCursor scan(KeyRange range, long revision) {
    return new IndexCursor(slab, editor.root(), coder.codes(), range, revision);
  }

  @Override
  public long count(KeyRange range, long revision) {
    if (revision >= newest) {
      return Tree.count(slab, editor.root(), range);
    }
    return PastCounts.scan(this, range, revision);
  }

  @Override
  public IndexCursor leasedKeys(long lease) {
    return LeasedKeys.scan(slab, leased.root(), lease);
  }

  /** Whether {@code key} was last changed at or after revision (main, sub). */
  public boolean hasReached(Bytes key, long main, int sub) {
    int leaf = Tree.leaf(slab, editor.root(), key.array(), key.offset(), key.length());
    PageMemory s = slab.memory(leaf);
    long b = PageSlab.base(leaf);
    int i = PageKeys.find(slab, s, b, key.array(), key.offset(), key.length());
    if (i < 0) {
      return false;
    }
    long row = Page.row(s, b, i);
    long mod = coder.codes().revision(Page.mod(s, b, row));
    return mod > main || (mod == main && Page.sub(s, b, row) >= sub);
  }

  /** Records a put of an empty value without a lease. */
  public KeyRecord put(Bytes key, long main, int sub) {
    return put(key, main, sub, 0, 0);
  }

  /**
   * Records a put of {@code key} at revision (main, sub). The key is detached from its previous
   * lease and attached to {@code lease}. A {@code lease} of 0 means no lease.
   */
  public KeyRecord put(Bytes key, long main, int sub, int valueLength, long lease) {
    return put(key, main, sub, valueLength, lease, (_, _) -> {});
  }

  /** Records a put, and reports the revision of the key's previous value, if it had one. */
  public KeyRecord put(
      Bytes key, long revision, int sub, int valueLength, long lease, Replaced replaced) {
    InvariantViolation.check(!key.isEmpty(), "the key is not empty");
    newest = Math.max(newest, revision);
    long main = coder.codeOfMain(revision);
    counts.addPuts(1, RecordSize.counted(key.length(), valueLength));
    byte[] array = key.array();
    int leaf = editor.descend(array, key.offset(), key.length());
    PageMemory s = slab.memory(leaf);
    long b = PageSlab.base(leaf);
    int i = PageKeys.find(slab, s, b, array, key.offset(), key.length());
    if (i < 0) {
      editor.insert(-i - 1, array, key.offset(), key.length(), main, sub, valueLength, lease);
      packing.absorbSplit(key);
      leased.move(key, 0, lease);
      return new KeyRecord(revision, revision, sub, 1);
    }
    long row = Page.row(s, b, i);
    long version = Page.version(s, b, row);
    RevisionCodes codes = coder.codes();
    if (version != 0) {
      replaced.revision(codes.revision(Page.mod(s, b, row)), Page.sub(s, b, row));
    }
    leased.move(key, Page.lease(s, b, row), lease);
    int older = supersede(s, b, row, main, sub);
    long create = version == 0 ? main : Page.create(s, b, row);
    if (version == 0) {
      editor.addAlive(1);
    }
    editor.update(i, create, main, version + 1, sub, valueLength, lease, older);
    packing.absorbSplit(key);
    return new KeyRecord(codes.revision(create), revision, sub, version + 1);
  }

  /**
   * Records that {@code key} was deleted as change {@code sub} of {@code revision}.
   *
   * @return the key's previous record; null if the key did not exist, in which case nothing is
   *     recorded
   */
  public @Nullable KeyRecord tombstone(Bytes key, long revision, int sub) {
    byte[] array = key.array();
    int leaf = Tree.leaf(slab, editor.root(), array, key.offset(), key.length());
    PageMemory s = slab.memory(leaf);
    long b = PageSlab.base(leaf);
    int i = PageKeys.find(slab, s, b, array, key.offset(), key.length());
    if (i < 0 || Page.version(s, b, Page.row(s, b, i)) == 0) {
      return null;
    }
    newest = Math.max(newest, revision);
    long main = coder.codeOfMain(revision);
    counts.addDeletions(1, key.length());
    int owned = editor.descend(array, key.offset(), key.length());
    s = slab.memory(owned);
    b = PageSlab.base(owned);
    long row = Page.row(s, b, i);
    KeyRecord before = Tree.record(s, b, row);
    leased.move(key, Page.lease(s, b, row), 0);
    editor.addAlive(-1);
    long code =
        Page.link(s, b, row) == 0
            ? new DeletedPut(before, Page.recordSize(s, b, row)).code(sub)
            : DeletedPut.UNFOLDED;
    boolean isWidened;
    if (code == DeletedPut.UNFOLDED) {
      isWidened = editor.update(i, 0, main, 0, sub, 0, 0, supersede(s, b, row, main, sub));
    } else {
      checkOrder(s, b, row, main, sub);
      long create = before.createRevision();
      int length = Page.valueLength(s, b, row);
      isWidened = editor.update(i, create, main, 0, sub, length, code >>> Integer.SIZE, (int) code);
    }
    if (isWidened && DeletedPut.isOfLargeRevision(sub)) {
      packing.fillLeavesBefore(key);
    } else {
      packing.absorbSplit(key);
    }
    return coder.codes().decode(before);
  }

  /**
   * Detaches and returns the first keys of a lease that is being revoked, up to {@code keysMax}
   * keys or {@code bytesMax} bytes. The caller deletes each of them within the same batch.
   *
   * @return the keys, in byte order; none if the lease has no more
   */
  public List<Bytes> takeLeased(long lease, int keysMax, long bytesMax) {
    return leased.take(lease, keysMax, bytesMax);
  }

  /**
   * Moves the row's current record into the history, before revision (main, sub) overwrites the
   * row.
   */
  private int supersede(PageMemory s, long b, long row, long main, int sub) {
    checkOrder(s, b, row, main, sub);
    long mod = Page.mod(s, b, row);
    int oldSub = Page.sub(s, b, row);
    DeletedPut put = DeletedPut.of(s, b, row);
    if (put != null) {
      return history.push(0, mod, 0, oldSub, 0, put.push(history, 0));
    }
    return history.push(
        Page.create(s, b, row),
        mod,
        Page.version(s, b, row),
        oldSub,
        Page.recordSize(s, b, row),
        Page.link(s, b, row));
  }

  private static void checkOrder(PageMemory s, long b, long row, long main, int sub) {
    long mod = Page.mod(s, b, row);
    InvariantViolation.check(
        mod < main || (mod == main && Page.sub(s, b, row) < sub),
        "the revisions of a key increase");
  }

  /**
   * Makes the batch visible to readers as the state of {@code revision}, and begins the next batch.
   */
  public IndexRoot publish(long revision) {
    InvariantViolation.check(revision >= newest, "a batch is published at its newest revision");
    newest = revision;
    coder.reach(revision);
    return index.publish(editor.root(), revision, counts);
  }

  /** Counts the records of a tree that was loaded in bulk. */
  void countLoaded() {
    for (IndexCursor rows = scan(KeyRange.ALL, LATEST); rows.nextRow(); ) {
      rows.addTo(counts);
    }
  }

  /**
   * Starts a compaction, which keeps only the records needed to read {@code compactRevision} and
   * later revisions. {@link IndexCompaction#step} does the work. Only one compaction may run at a
   * time, and each must run to completion.
   */
  public IndexCompaction compaction(long compactRevision) {
    return compaction(compactRevision, Scale.count(IndexCompaction.LONG));
  }

  /**
   * Starts a compaction that treats a history chain as long if it has more than {@code longFrom}
   * records. Tests use this method to vary the threshold.
   */
  IndexCompaction compaction(long compactRevision, int longFrom) {
    // Otherwise the code of the compact revision could later go to an earlier or later one.
    coder.reach(compactRevision);
    return new IndexCompaction(
        slab, editor, history, packingPasses(), coder.codes(), compactRevision, longFrom, counts);
  }

  List<LeafPacking.Pass> packingPasses() {
    return List.of(packing.pass(), leased.packing().pass());
  }
}
