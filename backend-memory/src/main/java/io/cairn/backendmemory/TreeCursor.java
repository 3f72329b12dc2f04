// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendmemory;

import io.cairn.internal.InvariantViolation;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.store.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over one version of a tree. The cursor remembers only its current leaf, not the path to
 * it. To find the next leaf, it searches from the root again. Such a search is needed once every
 * {@link Node#FANOUT} entries.
 */
abstract sealed class TreeCursor implements Cursor {
  private final MemoryView view;
  final Tree tree;
  final Bytes from;
  final Bytes to;
  Node.@Nullable Leaf leaf;
  int index;
  private boolean started;
  private boolean ended;

  private TreeCursor(MemoryView view, Tree tree, Bytes from, Bytes to) {
    this.view = view;
    this.tree = tree;
    this.from = from.compact();
    this.to = to.compact();
  }

  /** Moves to the first entry, if there is one. */
  abstract void start();

  /** Moves to the next entry, or past the end if there is none. */
  abstract void advance();

  /** Whether {@code key} is within the cursor's range. */
  abstract boolean holds(Bytes key);

  @Override
  public final boolean next() {
    view.requireOpen();
    if (ended) {
      return false;
    }
    if (started) {
      advance();
    } else {
      started = true;
      start();
    }
    ended = leaf == null || !holds(leaf.keys[index]);
    return !ended;
  }

  @Override
  public final Bytes key() {
    return present().keys[index];
  }

  @Override
  public final Bytes value() {
    return present().values[index];
  }

  @Override
  public final void close() {
    ended = true;
    leaf = null;
  }

  private Node.Leaf present() {
    Node.Leaf present = leaf;
    if (present == null || ended) {
      throw new InvariantViolation("the cursor is not positioned on an entry");
    }
    return present;
  }

  static final class Ascending extends TreeCursor {
    Ascending(MemoryView view, Tree tree, Bytes from, Bytes to) {
      super(view, tree, from, to);
    }

    @Override
    void start() {
      seek(from, false);
    }

    @Override
    void advance() {
      Node.Leaf present = leaf;
      if (present != null && ++index == present.size) {
        seek(present.keys[index - 1], true);
      }
    }

    @Override
    boolean holds(Bytes key) {
      return to.isEmpty() || key.compareTo(to) < 0;
    }

    /**
     * Moves to the first entry at or after {@code key}. If {@code above} is true, an entry equal to
     * {@code key} is skipped.
     */
    private void seek(Bytes key, boolean above) {
      Node node = tree.root();
      Node after = null; // the subtree that follows the current one
      while (node instanceof Node.Branch branch) {
        int child = branch.childFor(key);
        if (child + 1 < branch.size) {
          after = branch.children[child + 1];
        }
        node = branch.children[child];
      }
      leaf = (Node.Leaf) node;
      index = leaf.lowerBound(key);
      if (above && index < leaf.size && leaf.keys[index].equals(key)) {
        index++;
      }
      if (index == leaf.size) {
        while (after instanceof Node.Branch branch) {
          after = branch.children[0];
        }
        leaf = (Node.Leaf) after;
        index = 0;
      }
    }
  }

  static final class Descending extends TreeCursor {
    Descending(MemoryView view, Tree tree, Bytes from, Bytes to) {
      super(view, tree, from, to);
    }

    @Override
    void start() {
      seekBelow(to);
    }

    @Override
    void advance() {
      Node.Leaf present = leaf;
      if (present != null && --index < 0) {
        seekBelow(present.keys[0]);
      }
    }

    @Override
    boolean holds(Bytes key) {
      return key.compareTo(from) >= 0;
    }

    /**
     * Moves to the last entry below {@code key}, or to the last entry of the tree if {@code key} is
     * empty.
     */
    private void seekBelow(Bytes key) {
      Node node = tree.root();
      Node before = null; // the subtree that precedes the current one
      while (node instanceof Node.Branch branch) {
        int child = key.isEmpty() ? branch.size - 1 : branch.childBelow(key);
        if (child > 0) {
          before = branch.children[child - 1];
        }
        node = branch.children[child];
      }
      leaf = (Node.Leaf) node;
      index = (key.isEmpty() ? leaf.size : leaf.lowerBound(key)) - 1;
      if (index < 0) {
        while (before instanceof Node.Branch branch) {
          before = branch.children[branch.size - 1];
        }
        leaf = (Node.Leaf) before;
        index = leaf == null ? 0 : leaf.size - 1;
      }
    }
  }
}
