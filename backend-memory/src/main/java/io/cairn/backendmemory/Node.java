// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendmemory;

import io.cairn.spi.store.Bytes;
import java.util.Arrays;

/**
 * A node of a {@link Tree}. Only the edit that created a node may change the node. Once that edit
 * is published, the node is immutable.
 *
 * <p>All leaves have the same depth, and only the root may be empty.
 */
@SuppressWarnings("NullAway") // Slots beyond size are null and are never read.
abstract sealed class Node {
  /**
   * The maximum number of entries or children in a node. It is large enough to keep the tree
   * shallow, and small enough to make copying a node cheap.
   */
  static final int FANOUT = 64;

  /**
   * A token that identifies one edit of the tree. An edit may modify only the nodes that it
   * created.
   */
  static final class Edit {}

  /** The edit that created the node. */
  final Edit edit;

  /**
   * The keys of this node. A leaf stores the keys of its entries. A branch stores each child's
   * lower bound, which is greater than all keys in the previous child. The first key of a branch is
   * unused.
   */
  final Bytes[] keys = new Bytes[FANOUT];

  /** The number of entries or children. */
  int size;

  private Node(Edit edit) {
    this.edit = edit;
  }

  /** Returns a copy of this node that {@code newEdit} may modify. */
  abstract Node copy(Edit newEdit);

  /** Returns the values if this node is a leaf, or the children if it is a branch. */
  abstract Object[] slots();

  /** Creates an empty node of the same kind, owned by the same edit as this node. */
  abstract Node empty();

  /** The first index whose key is not less than {@code key}; {@code size} if there is none. */
  final int lowerBound(Bytes key) {
    return lowerBound(0, key);
  }

  /**
   * Returns the first index at or after {@code from} whose key is not less than {@code key}, or
   * {@code size} if there is none.
   */
  final int lowerBound(int from, Bytes key) {
    int found = Arrays.binarySearch(keys, Math.min(from, size), size, key);
    return found >= 0 ? found : -found - 1;
  }

  /** Inserts a key and its value or child at {@code index}. The node must not be full. */
  final void insert(int index, Bytes key, Object slot) {
    System.arraycopy(keys, index, keys, index + 1, size - index);
    System.arraycopy(slots(), index, slots(), index + 1, size - index);
    keys[index] = key;
    slots()[index] = slot;
    size++;
  }

  /** Removes the entries from index {@code from} (inclusive) to {@code to} (exclusive). */
  final void remove(int from, int to) {
    System.arraycopy(keys, to, keys, from, size - to);
    System.arraycopy(slots(), to, slots(), from, size - to);
    int left = size - (to - from);
    Arrays.fill(keys, left, size, null);
    Arrays.fill(slots(), left, size, null);
    size = left;
  }

  /**
   * Splits this node by moving the entries at and after {@code index} into a new node, which is
   * returned.
   */
  final Node split(int index) {
    Node right = empty();
    System.arraycopy(keys, index, right.keys, 0, size - index);
    System.arraycopy(slots(), index, right.slots(), 0, size - index);
    right.size = size - index;
    remove(index, size);
    return right;
  }

  /**
   * Appends all entries of the right neighbour {@code right}, whose lower bound is {@code
   * lowerBound}.
   */
  final void append(Node right, Bytes lowerBound) {
    System.arraycopy(right.keys, 0, keys, size, right.size);
    System.arraycopy(right.slots(), 0, slots(), size, right.size);
    if (this instanceof Branch) {
      keys[size] = lowerBound;
    }
    size += right.size;
  }

  /** A leaf node, which holds entries in key order. */
  @SuppressWarnings("NullAway")
  static final class Leaf extends Node {
    final Bytes[] values = new Bytes[FANOUT];

    Leaf(Edit edit) {
      super(edit);
    }

    @Override
    Object[] slots() {
      return values;
    }

    @Override
    Leaf empty() {
      return new Leaf(edit);
    }

    @Override
    Leaf copy(Edit newEdit) {
      Leaf copy = new Leaf(newEdit);
      copy.append(this, Bytes.EMPTY);
      return copy;
    }
  }

  /** An internal node, which holds its children in key order. */
  @SuppressWarnings("NullAway")
  static final class Branch extends Node {
    final Node[] children = new Node[FANOUT];

    Branch(Edit edit) {
      super(edit);
    }

    @Override
    Object[] slots() {
      return children;
    }

    @Override
    Branch empty() {
      return new Branch(edit);
    }

    @Override
    Branch copy(Edit newEdit) {
      Branch copy = new Branch(newEdit);
      copy.append(this, keys[0]);
      return copy;
    }

    // The two methods below skip keys[0], because it may be out of order. If smaller keys are added
    // to the first child and that child then splits, keys[1] can be less than keys[0].

    /** Returns the index of the child whose range contains {@code key}. */
    int childFor(Bytes key) {
      int index = lowerBound(1, key);
      return index < size && keys[index].equals(key) ? index : Math.max(0, index - 1);
    }

    /** Returns the index of the last child that can hold keys less than {@code key}. */
    int childBelow(Bytes key) {
      return Math.max(0, lowerBound(1, key) - 1);
    }
  }
}
