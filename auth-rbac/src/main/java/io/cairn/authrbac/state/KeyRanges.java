// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.state;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A union of key ranges, held as sorted intervals that neither overlap nor touch. */
final class KeyRanges {
  /** The end is exclusive. An empty end means that the interval has no upper bound. */
  private record Interval(Bytes begin, Bytes end) {
    private static Interval of(KeyRange range) {
      if (range.isSingle()) {
        return new Interval(range.key(), range.key().successor());
      }
      return new Interval(
          range.key(), range.end().equals(KeyRange.ZERO) ? Bytes.EMPTY : range.end());
    }

    private boolean isOpen() {
      return end.isEmpty();
    }
  }

  private final Bytes[] begins;
  private final Bytes[] ends;

  private KeyRanges(List<Interval> intervals) {
    this.begins = intervals.stream().map(Interval::begin).toArray(Bytes[]::new);
    this.ends = intervals.stream().map(Interval::end).toArray(Bytes[]::new);
  }

  /** The union of {@code ranges}. */
  static KeyRanges union(Collection<KeyRange> ranges) {
    List<Interval> sorted =
        ranges.stream()
            .filter(range -> !range.isVoid())
            .map(Interval::of)
            .sorted(Comparator.comparing(Interval::begin))
            .toList();
    List<Interval> united = new ArrayList<>();
    for (Interval next : sorted) {
      Interval last = united.isEmpty() ? null : united.getLast();
      if (last == null || (!last.isOpen() && last.end().compareTo(next.begin()) < 0)) {
        united.add(next);
      } else if (!last.isOpen() && (next.isOpen() || next.end().compareTo(last.end()) > 0)) {
        united.set(united.size() - 1, new Interval(last.begin(), next.end()));
      }
    }
    return new KeyRanges(united);
  }

  /**
   * Returns the end of the interval that contains {@code key}. The result is empty if that interval
   * is unbounded, and null if no interval contains the key.
   */
  @Nullable Bytes endAround(Bytes key) {
    int found = Arrays.binarySearch(begins, key);
    int at = found >= 0 ? found : -found - 2;
    return at >= 0 && (ends[at].isEmpty() || ends[at].compareTo(key) > 0) ? ends[at] : null;
  }
}
