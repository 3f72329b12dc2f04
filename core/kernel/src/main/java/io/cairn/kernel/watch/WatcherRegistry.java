// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import io.cairn.spi.store.Bytes;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Indexes the watchers by key range. Watchers of single keys are kept in a map, watchers of ranges
 * in a tree, and watchers of the whole key space in a list. Guarded by the hub's lock.
 */
final class WatcherRegistry {
  // A hash map is safe here, because no code depends on its iteration order.
  private final Map<Bytes, WatcherGroup> singles = new HashMap<>();
  private final RangeTree ranges = new RangeTree();
  private final WatcherGroup everything = new WatcherGroup();
  private int size;

  int size() {
    return size;
  }

  /**
   * Whether any watcher covers only part of the key space. If so, each changed key must be looked
   * up in this registry.
   */
  boolean asksForKeys() {
    return !singles.isEmpty() || !ranges.isEmpty();
  }

  void add(Watcher watcher) {
    size++;
    if (watcher.watchesEverything) {
      everything.add(watcher);
    } else if (watcher.range.isSingle()) {
      singles.computeIfAbsent(watcher.range.key(), key -> new WatcherGroup()).add(watcher);
    } else {
      ranges.add(watcher);
    }
  }

  void remove(Watcher watcher) {
    size--;
    if (watcher.watchesEverything) {
      everything.remove(watcher);
    } else if (watcher.range.isSingle()) {
      @Nullable WatcherGroup group = singles.get(watcher.range.key());
      if (group != null) {
        group.remove(watcher);
        if (group.size() == 0) {
          singles.remove(watcher.range.key());
        }
      }
    } else {
      ranges.remove(watcher);
    }
  }

  /** Visits the watchers of the whole key space. */
  void forEachOfEverything(Consumer<Watcher> action) {
    everything.forEach(action);
  }

  /** Visits the watchers that cover only part of the key space. */
  void forEachOfSome(Consumer<Watcher> action) {
    singles.values().forEach(group -> group.forEach(action));
    ranges.forEach(action);
  }

  /** Visits the watchers of {@code key}. Watchers of the whole key space are skipped. */
  void forEach(Bytes key, Consumer<Watcher> action) {
    if (!singles.isEmpty()) {
      WatcherGroup group = singles.get(key);
      if (group != null) {
        group.forEach(action);
      }
    }
    ranges.forEach(key, action);
  }
}
