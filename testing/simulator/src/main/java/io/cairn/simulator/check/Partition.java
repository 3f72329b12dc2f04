// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.check;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Divides keys into components. Two keys are in the same component if a request uses both, or if a
 * chain of such requests connects them.
 */
@OnLane("owner")
final class Partition {
  /** All keys that any request names, in order. */
  private final List<Bytes> keys;

  /** The parent of each key in a union-find forest; a root is its own parent. */
  private final int[] parents;

  Partition(List<Footprint> footprints) {
    TreeSet<Bytes> named = new TreeSet<>();
    for (Footprint one : footprints) {
      one.touched().forEach(range -> named.add(range.key()));
    }
    keys = List.copyOf(named);
    parents = new int[keys.size()];
    Arrays.setAll(parents, i -> i);
    for (Footprint one : footprints) {
      List<KeyRange> ranges = one.touched();
      int first = of(ranges.getFirst().key());
      for (KeyRange range : ranges) {
        int at = at(range.key());
        parents[root(at)] = root(first);
        while (!range.isSingle() && ++at < keys.size() && range.contains(keys.get(at))) {
          parents[root(at)] = root(first);
        }
      }
    }
  }

  private int at(Bytes key) {
    return Collections.binarySearch(keys, key);
  }

  private int root(int at) {
    int root = at;
    while (parents[root] != root) {
      root = parents[root];
    }
    parents[at] = root;
    return root;
  }

  /**
   * Returns the component that contains {@code key}. The key must appear in at least one request.
   */
  int of(Bytes key) {
    return root(at(key));
  }

  Set<Bytes> keys(int component) {
    TreeSet<Bytes> found = new TreeSet<>();
    for (int at = 0; at < keys.size(); at++) {
      if (root(at) == component) {
        found.add(keys.get(at));
      }
    }
    return found;
  }
}
