// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import io.cairn.internal.InvariantViolation;
import io.cairn.spi.environment.ThreadSafe;
import org.jspecify.annotations.Nullable;

/**
 * The ordered index from keys to revisions, held outside the heap.
 *
 * <p>One writer changes it in batches ({@link #writer}) and publishes immutable states; any number
 * of readers pin a state and read it ({@link #view}, {@link #tryView}) without locks and without
 * waiting. A fresh index is empty; {@link #loader} fills it in bulk.
 *
 * <p><b>Threads.</b> Any thread may call the methods. The objects that they return have their own
 * rules. <b>Ownership.</b> {@link #close} frees the memory; call it after the last view was closed
 * and after the last write.
 */
@ThreadSafe
public final class KeyIndex implements AutoCloseable {

  /** The size of a row with typical columns. */
  private static final int ROW_BYTES = 26;

  /** Gaps beyond this part of the index count toward the limit, because they do take memory. */
  private static final int GAPS_DIVISOR = 6;

  private static final long FRUGAL_BYTES = 32 << 20;

  private final PageSlab slab = new PageSlab();
  private final Reclamation reclamation = new Reclamation(slab);
  private final TreeEditor editor = new TreeEditor(slab, reclamation);
  private final LeasedKeys leased = new LeasedKeys(slab, reclamation, this::isMemoryShort);
  private final HistoryPages history = new HistoryPages(slab, reclamation::retire);
  private final PastCounts pastCounts = new PastCounts(PastCounts::scan);
  private final RevisionCoder coder = new RevisionCoder();
  private final IndexWriter writer = new IndexWriter(this, slab, editor, leased, history, coder);

  /** The newest published state. Written by the writer, read by all. */
  private volatile IndexRoot published;

  /** See {@link #publishedBytes}. Written by the writer, read by all. */
  private volatile long publishedBytes;

  /** See {@link #chargedBytes}. Written by the writer, read by all. */
  private volatile long chargedBytes;

  private final long limitBytes;

  /** See {@link #admitsUpTo}. Any thread may set it, and the writer reads it. */
  private volatile long admittedBytes;

  /** An empty index without a limit. */
  public KeyIndex() {
    this(Long.MAX_VALUE);
  }

  /**
   * An empty index, published as the state of revision 0.
   *
   * @param limitBytes a soft memory limit, which the index may exceed. Above the limit, a bulk load
   *     saves memory at the expense of speed.
   */
  public KeyIndex(long limitBytes) {
    this.limitBytes = limitBytes;
    this.admittedBytes = limitBytes;
    published =
        new IndexRoot(editor.root(), 0, 0, reclamation.batch(), leased.root(), 0, 0, 0, 0, 0);
    reclamation.nextBatch();
  }

  /**
   * An empty index that spends time to save memory, for a tool that must fit where a member does.
   */
  public static KeyIndex frugal() {
    return new KeyIndex(FRUGAL_BYTES);
  }

  /** Returns the single writer of this index. */
  public IndexWriter writer() {
    return writer;
  }

  /**
   * Starts a bulk load that reads {@code partitions} ranges of revisions in parallel. The index
   * must be empty. The writer must not be used until the load has finished.
   */
  public IndexLoader loader(int partitions) {
    InvariantViolation.check(
        published.revision() == 0 && slab.pagesUsed() == 2,
        "the index is empty before it is loaded");
    return new IndexLoader(this, slab, editor, leased, reclamation.batch(), partitions);
  }

  /** The newest published state. */
  public IndexRoot published() {
    return published;
  }

  IndexRoot publish(int page, long revision, RecordCounts counts) {
    long alive = Tree.alive(slab, page);
    IndexRoot root =
        new IndexRoot(
            page,
            revision,
            alive,
            reclamation.batch(),
            leased.root(),
            counts.putBytes,
            counts.freedBytes,
            counts.records,
            counts.deletions,
            counts.deletionBytes);
    published = root;
    reclamation.nextBatch();
    long bytes = writtenBytes();
    long needed = bytes - Math.min(gapBytes(), bytes / GAPS_DIVISOR);
    publishedBytes = bytes;
    chargedBytes = needed + Math.max(0, 40 * alive - needed) / 8;
    return root;
  }

  /** The free space in the pages of both trees. */
  long gapBytes() {
    return editor.gapBytes() + leased.gapBytes();
  }

  private long writtenBytes() {
    return usedBytes() - (long) reclamation.waiting() * Page.SIZE;
  }

  /**
   * Sets the size at which puts are refused. Another member's limit may be below that of this
   * index.
   */
  public void admitsUpTo(long bytes) {
    admittedBytes = bytes;
  }

  /** Whether the writer should spend time to save pages. */
  boolean isMemoryShort() {
    return writtenBytes() > admittedBytes / 3 * 2;
  }

  /** Pins the newest published state. */
  public IndexView view() {
    while (true) {
      IndexView view = tryView(published);
      if (view != null) {
        return view;
      }
    }
  }

  /**
   * Pins {@code root}, a state that this index has published.
   *
   * @return null if the index is retired, or if {@code root} is no longer the newest state and the
   *     writer has moved on. The pages of such an old root may have been reused. The caller should
   *     retry with a newer root
   */
  public @Nullable IndexView tryView(IndexRoot root) {
    ReaderSlots.Block block = reclamation.readers().first();
    while (true) {
      int slot = block.claim(root.epoch());
      if (slot < 0) {
        block = block.nextOrNew();
        continue;
      }
      if (reclamation.mayRead(root.epoch())) {
        return new IndexView(slab, root, coder.codes(), pastCounts, block, slot);
      }
      block.release(slot);
      return null;
    }
  }

  /**
   * Prevents new views of this index from being opened. The apply lane must already have stopped
   * writing to this index, and published a state that uses another index.
   */
  public void retire() {
    reclamation.retireAll();
  }

  /** Whether any view of this index is open. */
  public boolean isRead() {
    return reclamation.readers().open() > 0;
  }

  /** An estimate of the memory that a new key of {@code length} bytes takes in one tree. */
  public static long bytesOfKey(int length) {
    long withLease = (long) Long.BYTES + length;
    return ROW_BYTES + withLease + (withLease > Page.HEAD_MAX ? Page.SIZE : 0);
  }

  /** The limit that this index was created with. */
  public long limitBytes() {
    return limitBytes;
  }

  /**
   * Returns the memory used by the newest published state, excluding pages that the writer has
   * replaced. This method takes no lock.
   */
  public long publishedBytes() {
    return publishedBytes;
  }

  /**
   * The size that counts toward the limit, without the gaps that a compaction would close. A
   * deletion takes at most 2.4 times as much. Scattered deletions widen each row by some bytes,
   * which that factor covers only from 40 bytes per key.
   */
  public long chargedBytes() {
    return chargedBytes;
  }

  /** The number of bytes that the index has allocated from the operating system. */
  public long reservedBytes() {
    return slab.bytesReserved();
  }

  /** The memory in use, including replaced pages that open views still retain. */
  public long usedBytes() {
    return (long) slab.pagesUsed() * Page.SIZE;
  }

  PageSlab slab() {
    return slab;
  }

  Reclamation reclamation() {
    return reclamation;
  }

  RevisionCoder coder() {
    return coder;
  }

  HistoryPages history() {
    return history;
  }

  @Override
  public void close() {
    InvariantViolation.check(
        reclamation.readers().open() == 0, "all views are closed before the index");
    slab.close();
  }
}
