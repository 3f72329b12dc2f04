// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import io.cairn.kernel.records.RevisionKey;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The expected content of the index, in the simplest form: every record of every key in a list. */
final class IndexModel {

  /** A record; a version of 0 marks a tombstone. */
  record Entry(long main, int sub, long create, long version, long lease) {
    boolean tombstone() {
      return version == 0;
    }

    KeyRecord record() {
      return new KeyRecord(create, main, sub, version);
    }

    KeyValue keyValue(Bytes key) {
      return new KeyValue(
          key, create, main, version, tombstone() ? Bytes.EMPTY : value(main, sub), lease);
    }

    String name() {
      return main + "/" + sub + (tombstone() ? "t" : "");
    }
  }

  private static final byte[] ZEROS = new byte[1 << 17];

  private final TreeMap<Bytes, List<Entry>> keys = new TreeMap<>();

  /** The value that tests put at a revision. Its length needs zero to three bytes. */
  static Bytes value(long main, int sub) {
    return Bytes.of(ZEROS, 0, (ZEROS.length - 1) >>> ((main + sub) % 18));
  }

  KeyValue keyValue(Bytes key, long revision) {
    return Objects.requireNonNull(keys.get(key)).reversed().stream()
        .filter(entry -> entry.main() <= revision)
        .findFirst()
        .orElseThrow()
        .keyValue(key);
  }

  IndexModel copy() {
    IndexModel copy = new IndexModel();
    keys.forEach((key, entries) -> copy.keys.put(key, new ArrayList<>(entries)));
    return copy;
  }

  KeyRecord put(Bytes key, long main, int sub, long lease) {
    List<Entry> entries = keys.computeIfAbsent(key, k -> new ArrayList<>());
    Entry last = entries.isEmpty() ? null : entries.getLast();
    Entry next =
        last == null || last.tombstone()
            ? new Entry(main, sub, main, 1, lease)
            : new Entry(main, sub, last.create(), last.version() + 1, lease);
    entries.add(next);
    return next.record();
  }

  @Nullable KeyRecord tombstone(Bytes key, long main, int sub) {
    KeyRecord before = get(key, Long.MAX_VALUE);
    if (before != null) {
      restore(key, new Entry(main, sub, 0, 0, 0));
    }
    return before;
  }

  /** Adds a record as it is. */
  void restore(Bytes key, Entry entry) {
    keys.computeIfAbsent(key, k -> new ArrayList<>()).add(entry);
  }

  /** Every record in revision order, with its key. */
  List<Map.Entry<Bytes, Entry>> records() {
    List<Map.Entry<Bytes, Entry>> all = new ArrayList<>();
    keys.forEach((key, entries) -> entries.forEach(e -> all.add(Map.entry(key, e))));
    all.sort((a, b) -> {
      int byMain = Long.compare(a.getValue().main(), b.getValue().main());
      return byMain != 0 ? byMain : Integer.compare(a.getValue().sub(), b.getValue().sub());
    });
    return all;
  }

  @Nullable KeyRecord get(Bytes key, long revision) {
    List<Entry> entries = keys.get(key);
    if (entries == null) {
      return null;
    }
    for (int i = entries.size() - 1; i >= 0; i--) {
      if (entries.get(i).main() <= revision) {
        return entries.get(i).tombstone() ? null : entries.get(i).record();
      }
    }
    return null;
  }

  List<Map.Entry<Bytes, KeyRecord>> scan(KeyRange range, long revision) {
    List<Map.Entry<Bytes, KeyRecord>> found = new ArrayList<>();
    for (Bytes key : keys.tailMap(range.key()).keySet()) {
      KeyRecord record = range.contains(key) ? get(key, revision) : null;
      if (record != null) {
        found.add(Map.entry(key, record));
      }
    }
    return found;
  }

  /** The keys whose newest record names a lease, in key order. */
  List<Bytes> leasedKeys(long lease) {
    return keys.entrySet().stream()
        .filter(one -> one.getValue().getLast().lease() == lease)
        .map(Map.Entry::getKey)
        .toList();
  }

  /** The records that changed a key of a range, ascending. */
  List<RevisionKey> changes(KeyRange range, long from, long to) {
    return keys.entrySet().stream()
        .filter(one -> range.contains(one.getKey()))
        .flatMap(one -> one.getValue().stream())
        .filter(entry -> entry.main() >= from && entry.main() <= to)
        .map(entry -> new RevisionKey(entry.main(), entry.sub(), entry.tombstone()))
        .sorted(Comparator.comparing(record -> record.encode()))
        .toList();
  }

  /** Drops the records that compaction must remove, and returns their names. */
  Set<String> compact(long compactRevision) {
    TreeSet<String> dropped = new TreeSet<>();
    for (Iterator<List<Entry>> i = keys.values().iterator(); i.hasNext(); ) {
      List<Entry> entries = i.next();
      Entry newest = null;
      for (Entry entry : entries) {
        newest = entry.main() <= compactRevision ? entry : newest;
      }
      Entry survivor = newest;
      entries.removeIf(entry -> {
        boolean stays =
            entry.main() > compactRevision
                || (entry.tombstone() ? entry.main() == compactRevision : entry.equals(survivor));
        if (!stays) {
          dropped.add(entry.name());
        }
        return !stays;
      });
      if (entries.isEmpty()) {
        i.remove();
      }
    }
    return dropped;
  }
}
