// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import io.cairn.internal.InvariantViolation;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A view that pins a published state of the index. The state's pages are not reused until the view
 * is closed.
 *
 * <p><b>Threads.</b> Any number of threads may read at once; one of them closes the view, after the
 * others are done. Close views promptly: an open view retains every page that the writer has
 * replaced since the state was published.
 */
@ThreadSafe
public final class IndexView implements IndexReader, AutoCloseable {

  private final PageSlab slab;
  private final IndexRoot root;
  private final RevisionCodes codes;
  private final PastCounts pastCounts;
  private final ReaderSlots.Block block;
  private final int slot;

  IndexView(
      PageSlab slab,
      IndexRoot root,
      RevisionCodes codes,
      PastCounts pastCounts,
      ReaderSlots.Block block,
      int slot) {
    this.pastCounts = pastCounts;
    this.slab = slab;
    this.root = root;
    this.codes = codes;
    this.block = block;
    this.slot = slot;
  }

  /** The pinned state. */
  public IndexRoot root() {
    return root;
  }

  RevisionCodes codes() {
    return codes;
  }

  @Override
  public @Nullable KeyRecord get(Bytes key, long revision) {
    KeyRecord found = Tree.get(slab, root.page(), key, codes.code(revision));
    return found == null ? null : codes.decode(found);
  }

  @Override
  public IndexCursor scan(KeyRange range, long revision) {
    return new IndexCursor(slab, root.page(), codes, range, revision);
  }

  @Override
  public long count(KeyRange range, long revision) {
    if (revision >= root.revision()) {
      return Tree.count(slab, root.page(), range);
    }
    return pastCounts.count(this, range, revision);
  }

  /**
   * Returns a cursor that points to the key at {@code position} within {@code range}, as of the
   * newest revision. Takes O(log n).
   *
   * @param position the zero-based position of the key; it must be less than the {@link #count} of
   *     the range
   */
  public IndexCursor at(KeyRange range, long position) {
    long rank = Tree.rank(slab, root.page(), range.key()) + position;
    IndexCursor cursor = scan(KeyRange.single(Tree.select(slab, root.page(), rank)), LATEST);
    InvariantViolation.check(cursor.next(), "a key that was selected by its rank exists");
    return cursor;
  }

  @Override
  public IndexCursor leasedKeys(long lease) {
    return LeasedKeys.scan(slab, root.leasedPage(), lease);
  }

  /**
   * Returns the first {@code limit} records that put or deleted a key in {@code range}, from the
   * record {@code from} through the revision {@code to}. Records up to the compact revision may be
   * missing.
   *
   * @param stepsMax how many keys and changes may be visited
   * @return null if more than {@code stepsMax} would have to be visited
   */
  public @Nullable List<RevisionKey> changes(
      KeyRange range, RevisionKey from, long to, int limit, long stepsMax) {
    return new ChangedRecords(slab, codes, from, to, limit, stepsMax).of(scan(range, LATEST));
  }

  /** Measures what deletions take of the index. This method scans the whole index. */
  public DeletionCost deletionCost(long compactRevision) {
    return DeletionCost.of(slab, root.page(), codes.code(compactRevision));
  }

  /** Unpins the state. Must be called exactly once. */
  @Override
  public void close() {
    block.release(slot);
  }
}
