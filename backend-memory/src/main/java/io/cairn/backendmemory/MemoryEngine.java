// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendmemory;

import io.cairn.internal.InvariantViolation;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageSize;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An engine with one tree per table. A commit replaces all trees atomically, by writing one
 * reference.
 */
final class MemoryEngine implements StorageEngine {

  private enum Condition {
    OPEN,
    FAILED,
    CLOSED
  }

  private final Map<Table, Integer> positions = new LinkedHashMap<>();

  /**
   * The root of each table's tree as of the last commit. The array and its trees are immutable. A
   * commit replaces the whole array while holding the monitor, so readers see each commit
   * atomically. Any thread may read this field to open a view or to get the size.
   */
  private volatile Tree[] published;

  /**
   * The lifecycle state of the engine. Writers hold the monitor. Readers skip the monitor where a
   * stale value is harmless.
   */
  private volatile Condition condition = Condition.OPEN;

  MemoryEngine(List<Table> tables) {
    published = new Tree[tables.size()];
    for (Table table : tables) {
      int position = positions.size();
      InvariantViolation.check(
          positions.putIfAbsent(table, position) == null, "the tables of an engine are distinct");
      published[position] = Tree.EMPTY;
    }
  }

  @Override
  public StorageView view() {
    return new MemoryView(positions, openTrees());
  }

  @Override
  public synchronized void commit(List<Mutation> batch) {
    requireOpen();
    boolean applied = false;
    try {
      published = apply(batch);
      applied = true;
    } finally {
      if (!applied) {
        condition = Condition.FAILED;
      }
    }
  }

  private Tree[] apply(List<Mutation> batch) {
    Tree[] next = published.clone();
    @Nullable TreeEditor[] editors = new @Nullable TreeEditor[next.length];
    for (Mutation mutation : batch) {
      int position = position(positions, mutation.table());
      TreeEditor editor = editors[position];
      if (editor == null) {
        editor = new TreeEditor(next[position]);
        editors[position] = editor;
      }
      // Keys and values are copied: the caller may reuse its arrays after this returns, and a small
      // slice would keep a large array alive.
      switch (mutation) {
        case Mutation.Put put -> editor.put(Tree.copy(put.key()), Tree.copy(put.value()));
        case Mutation.Delete delete -> editor.delete(delete.key());
        case Mutation.DeleteRange range -> editor.deleteRange(range.from(), range.to());
      }
    }
    for (int position = 0; position < next.length; position++) {
      TreeEditor editor = editors[position];
      if (editor != null) {
        next[position] = editor.finish();
      }
    }
    return next;
  }

  @Override
  public synchronized void barrier() {
    // There is nothing to sync, because the heap is this engine's only storage (S13).
    requireOpen();
  }

  @Override
  public StorageSize size() {
    long bytes = 0;
    for (Tree tree : openTrees()) {
      bytes += tree.bytes();
    }
    return new StorageSize(bytes, bytes);
  }

  @Override
  public void reclaim() {
    // There is nothing to reclaim: the garbage collector frees nodes that no view references.
    requireOpen();
  }

  @Override
  public synchronized void close() {
    condition = Condition.CLOSED;
    published = new Tree[0];
  }

  static int position(Map<Table, Integer> positions, Table table) {
    Integer position = positions.get(table);
    if (position == null) {
      throw new InvariantViolation(
          "table '" + table.name() + "' was not declared when the engine was opened");
    }
    return position;
  }

  /**
   * Returns the published trees, or throws if the engine is not open. {@link #close} first marks
   * the engine as closed and then drops the trees. This method first reads the trees and then
   * checks the mark. So if the engine is still open, the trees that were read are valid.
   */
  private Tree[] openTrees() {
    Tree[] trees = published;
    requireOpen();
    return trees;
  }

  private void requireOpen() {
    switch (condition) {
      case OPEN -> {}
      case FAILED ->
          throw new StorageException.Refused("an earlier commit failed; reopen the engine");
      case CLOSED -> throw new StorageException.Refused("the engine is closed");
    }
  }
}
