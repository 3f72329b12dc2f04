// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.explore;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.cairn.conformancetests.report.BrokenRule;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The model of an engine: the entries of all tables at one time. It is immutable. */
public final class Contents {
  /** The contents of a new engine. */
  public static final Contents EMPTY = new Contents(Map.of());

  private final Map<Table, NavigableMap<Bytes, Bytes>> tables;

  private Contents(Map<Table, NavigableMap<Bytes, Bytes>> tables) {
    this.tables = tables;
  }

  /** Reads these tables of an engine. */
  public static Contents of(StorageEngine engine, List<Table> tables) {
    Map<Table, NavigableMap<Bytes, Bytes>> all = new LinkedHashMap<>();
    try (StorageView view = engine.view()) {
      for (Table table : tables) {
        NavigableMap<Bytes, Bytes> entries = new TreeMap<>();
        all.put(table, entries);
        try (Cursor cursor = view.scan(table, Bytes.EMPTY, Bytes.EMPTY)) {
          while (cursor.next()) {
            if (entries.put(cursor.key(), cursor.value()) != null) {
              throw new BrokenRule(
                  "S5", "a cursor visits " + place(table, cursor.key()) + " twice");
            }
          }
        }
      }
    }
    return new Contents(all);
  }

  /** Returns the contents after these mutations. */
  public Contents after(List<Mutation> batch) {
    Map<Table, NavigableMap<Bytes, Bytes>> next = new LinkedHashMap<>();
    for (Mutation mutation : batch) {
      NavigableMap<Bytes, Bytes> entries =
          next.computeIfAbsent(mutation.table(), table -> new TreeMap<>(table(table)));
      switch (mutation) {
        case Mutation.Put put -> entries.put(put.key(), put.value());
        case Mutation.Delete delete -> entries.remove(delete.key());
        case Mutation.DeleteRange range -> range(entries, range.from(), range.to()).clear();
      }
    }
    tables.forEach(next::putIfAbsent);
    return new Contents(next);
  }

  /** Describes one entry in which these contents differ from the expected ones. */
  public Optional<String> findDifference(Contents expected) {
    for (Table table : Sets.union(tables.keySet(), expected.tables.keySet())) {
      if (Iterables.elementsEqual(table(table).entrySet(), expected.table(table).entrySet())) {
        continue;
      }
      for (Bytes key : Iterables.concat(expected.table(table).keySet(), table(table).keySet())) {
        Bytes found = table(table).get(key);
        Bytes wanted = expected.table(table).get(key);
        if (!Objects.equals(found, wanted)) {
          return Optional.of(difference(table, key, found, wanted));
        }
      }
    }
    return Optional.empty();
  }

  /** The number of keys that are missing, surplus or different, compared with {@code other}. */
  int distanceTo(Contents other) {
    int keys = 0;
    for (Table table : Sets.union(tables.keySet(), other.tables.keySet())) {
      var difference = Maps.difference(table(table), other.table(table));
      keys +=
          difference.entriesOnlyOnLeft().size()
              + difference.entriesOnlyOnRight().size()
              + difference.entriesDiffering().size();
    }
    return keys;
  }

  /** Whether each entry is as in one of these states, although the whole is neither. */
  boolean isBetween(Contents before, Contents after) {
    int done = distanceTo(before);
    int left = distanceTo(after);
    return done > 0 && left > 0 && done + left == before.distanceTo(after);
  }

  int size() {
    return tables.values().stream().mapToInt(Map::size).sum();
  }

  NavigableMap<Bytes, Bytes> table(Table table) {
    return tables.getOrDefault(table, Collections.emptyNavigableMap());
  }

  static NavigableMap<Bytes, Bytes> range(
      NavigableMap<Bytes, Bytes> entries, Bytes from, Bytes to) {
    if (to.isEmpty()) {
      return entries.tailMap(from, true);
    }
    return from.compareTo(to) < 0 ? entries.subMap(from, true, to, false) : new TreeMap<>();
  }

  static String difference(Table table, Bytes key, @Nullable Bytes found, @Nullable Bytes wanted) {
    return "%s has %s instead of %s"
        .formatted(place(table, key), Hex.describe(found), Hex.describe(wanted));
  }

  static String place(Table table, Bytes key) {
    return "the key %s of table '%s'".formatted(Hex.quote(key), table.name());
  }
}
