// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.auth;

import io.cairn.conformancetests.forwarding.MapCursor;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The rows of one table, in memory. Not thread-safe. */
public final class StoredRows implements StorageView {
  private final NavigableMap<Bytes, Bytes> rows = new TreeMap<>();

  /** Applies the changes of a command. */
  public void commit(List<Mutation> batch) {
    for (Mutation mutation : batch) {
      switch (mutation) {
        case Mutation.Put put -> rows.put(put.key(), put.value());
        case Mutation.Delete delete -> rows.remove(delete.key());
        case Mutation.DeleteRange range ->
            (range.to().isEmpty()
                    ? rows.tailMap(range.from(), true)
                    : rows.subMap(range.from(), range.to()))
                .clear();
      }
    }
  }

  /** Returns a copy of all rows, sorted by key. */
  NavigableMap<Bytes, Bytes> all() {
    return new TreeMap<>(rows);
  }

  @Override
  public void get(Table table, List<Bytes> keys, Found found) {
    for (int i = 0; i < keys.size(); i++) {
      Bytes value = rows.get(keys.get(i));
      if (value != null) {
        found.value(i, value);
      }
    }
  }

  @Override
  public Cursor scan(Table table, Bytes from, Bytes to) {
    return new MapCursor(between(from, to));
  }

  @Override
  public Cursor scanReverse(Table table, Bytes from, Bytes to) {
    return new MapCursor(between(from, to).descendingMap());
  }

  private NavigableMap<Bytes, Bytes> between(Bytes from, Bytes to) {
    return to.isEmpty() ? rows.tailMap(from, true) : rows.subMap(from, true, to, false);
  }

  @Override
  public void close() {
    // There is nothing to release.
  }
}
