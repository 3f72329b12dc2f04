// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.explore;

import io.cairn.conformancetests.report.BrokenRule;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A view whose results are compared with the model. */
final class CheckedView implements AutoCloseable {
  /** Bytes that the engine has returned, and what they must remain. */
  record Returned(Bytes found, Bytes expected) {
    void requireUnchanged() {
      if (!found.equals(expected)) {
        throw new BrokenRule(
            "S6",
            "bytes that a read had returned have changed from %s to %s"
                .formatted(Hex.describe(expected), Hex.describe(found)));
      }
    }
  }

  private final StorageView view;
  private final Contents contents;
  private final Consumer<Returned> returned;
  private final List<Walk> walks = new ArrayList<>();

  CheckedView(StorageView view, Contents contents, Consumer<Returned> returned) {
    this.view = view;
    this.contents = contents;
    this.returned = returned;
  }

  void get(Table table, List<Bytes> keys) {
    NavigableMap<Integer, Bytes> found = new TreeMap<>();
    view.get(
        table,
        keys.stream().map(Batch::embed).toList(),
        (position, value) -> {
          if (position < 0 || position >= keys.size() || found.ceilingKey(position) != null) {
            throw new BrokenRule(
                "S6",
                "a get of %d keys reports position %d out of order"
                    .formatted(keys.size(), position));
          }
          found.put(position, value);
        });
    String read = "a get of " + keys.size() + " keys";
    for (int i = 0; i < keys.size(); i++) {
      compare(read, table, keys.get(i), found.get(i), contents.table(table).get(keys.get(i)));
    }
  }

  /** Reads the first entries of a range, and leaves the cursor open. */
  void scan(Step.Scan scan) {
    walks.add(new Walk(scan.table(), scan.from(), scan.to(), scan.reverse()));
    walks.getLast().advance(scan.entries());
  }

  /** Finishes the open cursors, scans all tables in both directions, and looks up all keys. */
  void readAll() {
    walks.forEach(walk -> walk.advance(Integer.MAX_VALUE));
    for (Table table : Steps.TABLES) {
      for (boolean reverse : List.of(false, true)) {
        try (Walk walk = new Walk(table, Bytes.EMPTY, Bytes.EMPTY, reverse)) {
          walk.advance(Integer.MAX_VALUE);
        }
      }
      get(table, List.copyOf(contents.table(table).keySet()));
    }
  }

  /** Closes everything twice, which must not release what other views still use (S11). */
  @Override
  public void close() {
    try (view) {
      walks.forEach(Walk::close);
    }
    view.close();
  }

  private void compare(
      String read, Table table, Bytes key, @Nullable Bytes found, @Nullable Bytes expected) {
    if (!Objects.equals(found, expected)) {
      throw new BrokenRule(
          Subject.ANY_RULE, "in " + read + ", " + Contents.difference(table, key, found, expected));
    }
    if (found != null && expected != null) {
      returned.accept(new Returned(found, expected));
    }
  }

  private final class Walk implements AutoCloseable {
    private final Table table;
    private final String name;
    private final Cursor cursor;
    private final Iterator<Map.Entry<Bytes, Bytes>> expected;
    private int visited;

    Walk(Table table, Bytes from, Bytes to, boolean reverse) {
      this.table = table;
      name = reverse ? "a reverse scan" : "a scan";
      NavigableMap<Bytes, Bytes> range = Contents.range(contents.table(table), from, to);
      expected = (reverse ? range.descendingMap() : range).entrySet().iterator();
      cursor =
          reverse
              ? view.scanReverse(table, Batch.embed(from), Batch.embed(to))
              : view.scan(table, Batch.embed(from), Batch.embed(to));
    }

    void advance(int entries) {
      for (int i = 0; i < entries; i++) {
        if (!expected.hasNext()) {
          requireEnd();
          return;
        }
        Map.Entry<Bytes, Bytes> entry = expected.next();
        if (!cursor.next()) {
          throw wrong("the end", Hex.quote(entry.getKey()));
        }
        read(entry);
        visited++;
      }
    }

    /** A caller may ask for key and value in any order, repeatedly, or not at all. */
    private void read(Map.Entry<Bytes, Bytes> entry) {
      String calls =
          switch (visited % 11) {
            case 2 -> "vkvk";
            case 4 -> "k";
            case 6 -> "";
            default -> "kv";
          };
      for (int i = 0; i < calls.length(); i++) {
        if (calls.charAt(i) == 'v') {
          compare(name, table, entry.getKey(), cursor.value(), entry.getValue());
          continue;
        }
        Bytes key = cursor.key();
        if (!key.equals(entry.getKey())) {
          throw wrong(Hex.quote(key), Hex.quote(entry.getKey()));
        }
        returned.accept(new Returned(key, entry.getKey()));
      }
    }

    private void requireEnd() {
      for (int call = 0; call < 3; call++) {
        if (cursor.next()) {
          throw wrong(call == 0 ? Hex.quote(cursor.key()) : "a new entry", "the end");
        }
      }
    }

    private BrokenRule wrong(String found, String wanted) {
      return new BrokenRule(
          Subject.ANY_RULE,
          "after %d entries, %s of table '%s' finds %s instead of %s"
              .formatted(visited, name, table.name(), found, wanted));
    }

    @Override
    public void close() {
      cursor.close();
      cursor.close();
    }
  }
}
