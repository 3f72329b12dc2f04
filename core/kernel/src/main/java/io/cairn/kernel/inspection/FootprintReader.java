// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.inspection;

import io.cairn.kernel.index.IndexCursor;
import io.cairn.kernel.index.IndexReader;
import io.cairn.kernel.index.IndexView;
import io.cairn.kernel.index.KeyFootprint;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Footprint;
import io.cairn.spi.store.Footprint.Entry;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Measures a range in one pass over the key index. The keys of a prefix are adjacent, so only the
 * prefixes of the current key and the best entries so far are held in memory.
 */
@OnLane("owner")
public final class FootprintReader {
  /** Among entries of one size, a prefix comes before the entries below it. */
  private static final Comparator<Entry> LARGEST_FIRST =
      Comparator.comparingLong(Entry::bytes).reversed().thenComparing(Entry::name);

  private static final Comparator<Entry> MOST_REWRITTEN_FIRST =
      Comparator.comparingLong(Entry::historyRecords).reversed().thenComparing(LARGEST_FIRST);

  private final Footprint.Request request;
  private final TreeSet<Entry> largest = new TreeSet<>(LARGEST_FIRST);
  private final TreeSet<Entry> mostRewritten = new TreeSet<>(MOST_REWRITTEN_FIRST);

  /** The prefixes of the current key, longest first, each with the totals before its first key. */
  private final ArrayDeque<Entry> open = new ArrayDeque<>();

  private long keys;
  private long liveBytes;
  private long historyRecords;
  private long historyBytes;

  private FootprintReader(Footprint.Request request) {
    this.request = request;
  }

  public static Footprint read(IndexView index, Footprint.Request request) {
    FootprintReader reader = new FootprintReader(request);
    for (IndexCursor rows = index.scan(request.range(), IndexReader.LATEST); rows.nextRow(); ) {
      reader.add(rows);
    }
    reader.leavePrefixes(Bytes.EMPTY);
    return new Footprint(
        index.root().revision(),
        reader.totals(truncated(request.range().key())),
        List.copyOf(reader.largest),
        List.copyOf(reader.mostRewritten));
  }

  /** Bounds the size of a key in a response. */
  public static Bytes truncated(Bytes key) {
    return key.length() <= Footprint.NAME_BYTES_MAX
        ? key
        : key.slice(0, Footprint.NAME_BYTES_MAX).compact();
  }

  private void add(IndexCursor row) {
    KeyFootprint size = row.footprint();
    int exists = size.liveBytes() > 0 ? 1 : 0;
    if (request.entriesMax() > 0) {
      rank(
          new Entry(
              truncated(row.key()),
              exists,
              size.liveBytes(),
              size.historyRecords(),
              size.historyBytes()));
    }
    keys += exists;
    liveBytes += size.liveBytes();
    historyRecords += size.historyRecords();
    historyBytes += size.historyBytes();
  }

  private void rank(Entry entry) {
    Bytes key = entry.name();
    leavePrefixes(key);
    int from = open.isEmpty() ? request.offset() : open.getFirst().name().length();
    for (int at = from; at < key.length() && open.size() < request.depth(); at++) {
      if (Byte.toUnsignedInt(key.byteAt(at)) == request.separator()) {
        open.addFirst(totals(key.slice(0, at + 1)));
      }
    }
    // A key that ends with the separator is reported as the prefix of that name.
    if (open.size() < request.depth()
        && (open.isEmpty() || open.getFirst().name().length() < key.length())) {
      offer(entry, largest);
    }
    if (entry.historyRecords() > 0) {
      offer(entry, mostRewritten);
    }
  }

  private void leavePrefixes(Bytes nextKey) {
    while (!open.isEmpty() && !nextKey.startsWith(open.getFirst().name())) {
      Entry before = open.removeFirst();
      offer(
          new Entry(
              before.name(),
              keys - before.keys(),
              liveBytes - before.liveBytes(),
              historyRecords - before.historyRecords(),
              historyBytes - before.historyBytes()),
          largest);
    }
  }

  private Entry totals(Bytes name) {
    return new Entry(name, keys, liveBytes, historyRecords, historyBytes);
  }

  private void offer(Entry entry, NavigableSet<Entry> best) {
    if (best.size() < request.entriesMax()) {
      best.add(entry);
    } else if (best.comparator().compare(entry, best.last()) < 0 && best.add(entry)) {
      best.pollLast();
    }
  }
}
