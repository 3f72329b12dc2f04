// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.admission;

import io.cairn.kernel.index.IndexCursor;
import io.cairn.kernel.index.IndexReader;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/**
 * Divides the store among its largest prefixes. A key belongs to the longest of them that it begins
 * with, or else to the empty prefix. Countless small prefixes, as in {@code /jobs/ID/state}, thus
 * count together.
 *
 * <p>A prefix has one or two levels, or more if it holds a third of the store. Smaller ones would
 * divide the keys of one client, which could then use more of the reserve.
 *
 * @param shares the longest prefixes first; the last is the empty one
 */
record PrefixShares(List<Share> shares) {
  static final int PREFIXES_MAX = 32;

  /** A separator after this many bytes begins no level. */
  static final int PREFIX_BYTES_MAX = 256;

  private static final int SHALLOW_LEVELS = 2;
  private static final int LEVELS_MAX = 16;
  private static final int DEEP_DIVISOR = 3;

  /** A prefix and its part of the store, from 0 to 1. */
  record Share(Bytes prefix, double part) {
    /** The prefix as the log and the metrics show it. */
    String name() {
      return prefix.isEmpty() ? "(other keys)" : prefix.toString();
    }
  }

  private record Sum(Bytes prefix, long weight) {}

  /** Makes one pass over the index, in which the keys of a prefix are adjacent. */
  static PrefixShares measure(IndexReader index, ToLongFunction<IndexCursor> weight) {
    TreeSet<Sum> largest =
        new TreeSet<>(Comparator.comparingLong(Sum::weight).reversed().thenComparing(Sum::prefix));
    List<Sum> deep = new ArrayList<>();
    // The prefixes of the current key, each with the total before its first key.
    List<Sum> open = new ArrayList<>();
    long total = 0;
    IndexCursor rows = index.scan(KeyRange.ALL, IndexReader.LATEST);
    for (boolean hasRow = true; hasRow; ) {
      hasRow = rows.nextRow();
      Bytes key = hasRow ? rows.key() : Bytes.EMPTY;
      while (!open.isEmpty() && !key.startsWith(open.getLast().prefix())) {
        Sum before = open.removeLast();
        Sum sum = new Sum(before.prefix(), total - before.weight());
        (open.size() < SHALLOW_LEVELS ? largest : deep).add(sum);
        if (largest.size() > PREFIXES_MAX) {
          largest.removeLast();
        }
        long weightMin = total / DEEP_DIVISOR;
        deep.removeIf(each -> each.weight() <= weightMin);
      }
      int from = open.isEmpty() ? 1 : open.getLast().prefix().length();
      for (int at = from; at < Math.min(key.length(), PREFIX_BYTES_MAX); at++) {
        if (key.byteAt(at) == '/' && open.size() < LEVELS_MAX) {
          open.add(new Sum(key.slice(0, at + 1).compact(), total));
        }
      }
      total += hasRow ? weight.applyAsLong(rows) : 0;
    }
    List<Sum> sums = new ArrayList<>(largest);
    for (Sum sum : deep) {
      if (sum.weight() > total / DEEP_DIVISOR) {
        sums.add(sum);
      }
    }
    sums.sort(Comparator.comparingInt(sum -> -sum.prefix().length()));
    sums.add(new Sum(Bytes.EMPTY, total));
    return divide(sums, Math.max(1, total));
  }

  /** Takes from each sum what the longer prefixes before it have got. */
  private static PrefixShares divide(List<Sum> sums, long total) {
    List<Share> shares = new ArrayList<>();
    for (Sum sum : sums) {
      double part = (double) sum.weight() / total;
      for (Share longer : shares) {
        part -= longer.prefix().startsWith(sum.prefix()) ? longer.part() : 0;
      }
      shares.add(new Share(sum.prefix(), Math.max(0, part)));
    }
    return new PrefixShares(List.copyOf(shares));
  }

  Share shareOf(Bytes key) {
    return shares.stream().filter(each -> key.startsWith(each.prefix())).findFirst().orElseThrow();
  }
}
