// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendmemory;

import io.cairn.spi.store.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Builds the next version of a {@link Tree}.
 *
 * <p>An edit copies a node on the first write, and changes the copy in place from then on. A large
 * batch of ascending keys therefore copies one path and then only fills new leaves. If a key is
 * appended to a full leaf, the leaf is not split in half; the key starts a new leaf. So the leaves
 * stay full when keys are inserted in ascending order.
 */
final class TreeEditor {
  private final Node.Edit edit = new Node.Edit();
  private Node root;
  private long bytes;

  TreeEditor(Tree tree) {
    root = tree.root();
    bytes = tree.bytes();
  }

  /** Sets the value of a key. The tree takes ownership of both slices. */
  void put(Bytes key, Bytes value) {
    root = own(root);
    Node right = put(root, key, value);
    if (right != null) {
      Node.Branch above = new Node.Branch(edit);
      above.insert(0, root.keys[0], root);
      above.insert(1, right.keys[0], right);
      root = above;
    }
  }

  void delete(Bytes key) {
    deleteRange(key, key.successor());
  }

  /**
   * Removes the keys from {@code from} (inclusive) to {@code to} (exclusive). An empty {@code to}
   * means no upper bound.
   */
  void deleteRange(Bytes from, Bytes to) {
    if (!to.isEmpty() && from.compareTo(to) >= 0) {
      return;
    }
    root = own(root);
    remove(root, from, to);
    while (root instanceof Node.Branch branch && branch.size <= 1) {
      root = branch.size == 0 ? Tree.EMPTY.root() : branch.children[0];
    }
  }

  /** Returns the new version of the tree. The editor must not be used afterwards. */
  Tree finish() {
    return new Tree(root, bytes);
  }

  private Node own(Node node) {
    return node.edit == edit ? node : node.copy(edit);
  }

  /**
   * Inserts an entry into the subtree at {@code node}. The node is modified in place, so it must
   * belong to the current edit (see {@link #own}). Returns the new right sibling if the node had to
   * be split.
   */
  private @Nullable Node put(Node node, Bytes key, Bytes value) {
    return switch (node) {
      case Node.Leaf leaf -> {
        int index = leaf.lowerBound(key);
        if (index < leaf.size && leaf.keys[index].equals(key)) {
          bytes += value.length() - leaf.values[index].length();
          leaf.values[index] = value;
          yield null;
        }
        bytes += weight(key, value);
        yield insert(leaf, index, key, value);
      }
      case Node.Branch branch -> {
        int index = branch.childFor(key);
        Node child = own(branch.children[index]);
        branch.children[index] = child;
        Node right = put(child, key, value);
        yield right == null ? null : insert(branch, index + 1, right.keys[0], right);
      }
    };
  }

  private static @Nullable Node insert(Node node, int index, Bytes key, Object slot) {
    if (node.size < Node.FANOUT) {
      node.insert(index, key, slot);
      return null;
    }
    int half = index == node.size ? index : node.size / 2;
    Node right = node.split(half);
    if (index < half) {
      node.insert(index, key, slot);
    } else {
      right.insert(index - half, key, slot);
    }
    return right;
  }

  /**
   * Removes a key range from the subtree at {@code node}. The node is modified in place, so it must
   * belong to the current edit (see {@link #own}). The node may be empty afterwards.
   */
  private void remove(Node node, Bytes from, Bytes to) {
    switch (node) {
      case Node.Leaf leaf -> {
        int first = leaf.lowerBound(from);
        int end = to.isEmpty() ? leaf.size : leaf.lowerBound(to);
        for (int i = first; i < end; i++) {
          bytes -= weight(leaf.keys[i], leaf.values[i]);
        }
        leaf.remove(first, end);
      }
      case Node.Branch branch -> {
        int first = branch.childFor(from);
        int last = to.isEmpty() ? branch.size - 1 : branch.childBelow(to);
        // Children that lie entirely within the range are removed as whole subtrees.
        for (int i = first + 1; i < last; i++) {
          forget(branch.children[i]);
        }
        if (last > first + 1) {
          branch.remove(first + 1, last);
          last = first + 1;
        }
        for (int i = last; i >= first; i--) {
          Node child = own(branch.children[i]);
          branch.children[i] = child;
          remove(child, from, to);
          if (child.size == 0) {
            branch.remove(i, i + 1);
          }
        }
        joinThin(branch, first);
        joinThin(branch, first - 1);
      }
    }
  }

  /**
   * Merges two adjacent children if the merged node would be at most half full. This keeps nearly
   * empty nodes from accumulating.
   */
  private void joinThin(Node.Branch branch, int index) {
    if (index < 0 || index + 1 >= branch.size) {
      return;
    }
    Node right = branch.children[index + 1];
    if (branch.children[index].size + right.size <= Node.FANOUT / 2) {
      Node left = own(branch.children[index]);
      branch.children[index] = left;
      left.append(right, branch.keys[index + 1]);
      branch.remove(index + 1, index + 2);
    }
  }

  private void forget(Node node) {
    switch (node) {
      case Node.Leaf leaf -> {
        for (int i = 0; i < leaf.size; i++) {
          bytes -= weight(leaf.keys[i], leaf.values[i]);
        }
      }
      case Node.Branch branch -> {
        for (int i = 0; i < branch.size; i++) {
          forget(branch.children[i]);
        }
      }
    }
  }

  private static long weight(Bytes key, Bytes value) {
    return (long) key.length() + value.length() + Tree.ENTRY_OVERHEAD_BYTES;
  }
}
