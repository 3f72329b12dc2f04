// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import io.cairn.kernel.state.Tables;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The content of an engine's small tables: leases, access control, members and alarms. It must be
 * equal on all members that have applied the same entries.
 */
@OnLane("simulation")
final class SmallTables {
  private static final List<Table> SMALL =
      Tables.ALL.stream()
          .filter(table -> !table.equals(Tables.REVISIONS) && !table.equals(Tables.META))
          .toList();

  /** The cached result of {@link #toString}; empty after a change. */
  private String text = "";

  /** Maps each table name to that table's rows, sorted by key. */
  private final TreeMap<String, TreeMap<Bytes, Bytes>> content = new TreeMap<>();

  /** Reads all tables again. */
  void read(StorageView view) {
    content.clear();
    text = "";
    for (Table table : SMALL) {
      try (Cursor cursor = view.scan(table, Bytes.EMPTY, Bytes.EMPTY)) {
        while (cursor.next()) {
          of(table).put(cursor.key().compact(), cursor.value().compact());
        }
      }
    }
  }

  /** Applies a mutation if it affects one of the small tables. */
  void follow(Mutation mutation) {
    if (!SMALL.contains(mutation.table())) {
      return;
    }
    text = "";
    NavigableMap<Bytes, Bytes> table = of(mutation.table());
    switch (mutation) {
      case Mutation.Put put -> table.put(put.key().compact(), put.value().compact());
      case Mutation.Delete delete -> table.remove(delete.key());
      case Mutation.DeleteRange range ->
          (range.to().isEmpty()
                  ? table.tailMap(range.from(), true)
                  : table.subMap(range.from(), true, range.to(), false))
              .clear();
    }
  }

  private NavigableMap<Bytes, Bytes> of(Table table) {
    return content.computeIfAbsent(table.name(), _ -> new TreeMap<>());
  }

  /**
   * Returns a canonical string for the tables' content, so that equal content gives equal strings.
   */
  @Override
  public String toString() {
    if (text.isEmpty()) {
      StringBuilder all = new StringBuilder("tables ");
      content.forEach((table, rows) -> {
        if (!rows.isEmpty()) {
          all.append(table).append(rows);
        }
      });
      text = all.toString();
    }
    return text;
  }
}
