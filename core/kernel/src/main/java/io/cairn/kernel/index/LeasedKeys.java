// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import io.cairn.internal.InvariantViolation;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The keys attached to each lease: a second tree in the same page memory as the main tree. The keys
 * of the second tree begin with the id of the lease (8 bytes), so that the keys of one lease are
 * adjacent, in byte order.
 *
 * <p>A key is in this tree if and only if its row in the main tree names a lease. A put or a
 * deletion looks up the old lease in that row, in order to remove the key's entry from this tree.
 */
final class LeasedKeys {
  private final PageSlab slab;
  private final TreeEditor editor;
  private final LeafPacking packing;

  LeasedKeys(PageSlab slab, Reclamation reclamation, BooleanSupplier isMemoryShort) {
    this.slab = slab;
    this.editor = new TreeEditor(slab, reclamation);
    this.packing = new LeafPacking(slab, editor, isMemoryShort);
  }

  LeafPacking packing() {
    return packing;
  }

  /** Returns the root page of this tree in the batch that is being written. */
  int root() {
    return editor.root();
  }

  long gapBytes() {
    return editor.gapBytes();
  }

  /** Installs a tree that was loaded in bulk. */
  void replaceRoot(int loaded) {
    editor.replaceRoot(loaded);
  }

  /** Builds the tree entry for a leased key: the lease id followed by the key. */
  static Bytes entry(long lease, Bytes key) {
    byte[] entry = new byte[Long.BYTES + key.length()];
    for (int i = 0; i < Long.BYTES; i++) {
      entry[i] = (byte) (lease >>> (56 - 8 * i));
    }
    key.copyTo(entry, Long.BYTES);
    return Bytes.of(entry);
  }

  /**
   * Returns a cursor over the keys attached to a lease, using the tree whose root page is {@code
   * root}.
   */
  static IndexCursor scan(PageSlab slab, int root, long lease) {
    KeyRange range = KeyRange.prefix(entry(lease, Bytes.EMPTY));
    return new IndexCursor(
        slab, root, RevisionCodes.IDENTITY, range, IndexReader.LATEST, Long.BYTES);
  }

  /** Moves a key from one lease to another. A lease id of 0 means no lease. */
  void move(Bytes key, long from, long to) {
    if (from == to) {
      return;
    }
    if (from != 0) {
      detach(entry(from, key));
    }
    if (to != 0) {
      attach(entry(to, key));
    }
  }

  private void attach(Bytes entry) {
    int i = find(descend(entry), entry);
    InvariantViolation.check(i < 0, "a key is attached to a lease at most once");
    editor.insert(-i - 1, entry.array(), 0, entry.length(), 0, 0, 0, 0);
    packing.absorbSplit(entry);
  }

  private void detach(Bytes entry) {
    // The entry may be absent: if the lease is being revoked, take() has already removed it. Check
    // with a read first, because descend() copies pages even if nothing is removed.
    if (Tree.get(slab, editor.root(), entry, IndexReader.LATEST) != null) {
      int i = find(descend(entry), entry);
      editor.remove(i, i + 1);
    }
  }

  /**
   * Detaches the first keys of a lease, up to {@code keysMax} keys or {@code bytesMax} bytes. Keys
   * on the same page are removed in a single change.
   *
   * @return the keys, in byte order; none if the lease has no more
   */
  List<Bytes> take(long lease, int keysMax, long bytesMax) {
    List<Bytes> keys = new ArrayList<>();
    IndexCursor cursor = scan(slab, editor.root(), lease);
    long bytes = 0;
    while (keys.size() < keysMax && bytes < bytesMax && cursor.next()) {
      Bytes key = cursor.key();
      keys.add(key);
      bytes += key.length();
    }
    for (int taken = 0; taken < keys.size(); ) {
      Bytes entry = entry(lease, keys.get(taken));
      int leaf = descend(entry);
      int i = find(leaf, entry);
      // A lease's keys are adjacent in the tree, so all its keys in this leaf can be removed as one
      // range of rows.
      int rowsAfter = Page.count(slab.memory(leaf), PageSlab.base(leaf)) - i;
      int rows = Math.min(rowsAfter, keys.size() - taken);
      editor.remove(i, i + rows);
      taken += rows;
    }
    return keys;
  }

  private int descend(Bytes entry) {
    return editor.descend(entry.array(), 0, entry.length());
  }

  /**
   * Returns the row number of an entry in its leaf. If the entry is absent, returns the insertion
   * point, encoded as in {@link PageKeys#find}.
   */
  private int find(int leaf, Bytes entry) {
    PageMemory s = slab.memory(leaf);
    return PageKeys.find(slab, s, PageSlab.base(leaf), entry.array(), 0, entry.length());
  }
}
