// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendmemory;

import io.cairn.spi.store.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * One version of an ordered map: a B+tree whose nodes never change again. {@link TreeEditor} builds
 * the next version, which shares all unchanged nodes.
 *
 * @param root the highest node; a leaf without entries if the map is empty
 * @param bytes the estimated size of the entries
 */
record Tree(Node root, long bytes) {

  /**
   * The memory overhead of one entry: two slice objects, two array headers, and the entry's share
   * of its leaf.
   */
  static final int ENTRY_OVERHEAD_BYTES = 96;

  static final Tree EMPTY = new Tree(new Node.Leaf(new Node.Edit()), 0);

  /** Copies {@code bytes} into a new array. */
  static Bytes copy(Bytes bytes) {
    return Bytes.of(bytes.toByteArray());
  }

  @Nullable Bytes find(Bytes key) {
    Node node = root;
    while (node instanceof Node.Branch branch) {
      node = branch.children[branch.childFor(key)];
    }
    Node.Leaf leaf = (Node.Leaf) node;
    int index = leaf.lowerBound(key);
    return index < leaf.size && leaf.keys[index].equals(key) ? leaf.values[index] : null;
  }
}
