// SPDX-License-Identifier: Apache-2.0
package com.example.sqlfile;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.spi.archive.ObjectStore;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Keeps each object in a row. Each call has its own connection, so threads share nothing. */
record SqlFileStore(Path file) implements ObjectStore {
  private static final int PAGE_NAMES = 1000;

  @Override
  public void put(String name, Bytes content) throws IOException {
    execute("INSERT OR REPLACE INTO objects VALUES (?, ?)", name, content.toByteArray());
  }

  @Override
  public Optional<Bytes> get(String name) throws IOException {
    return execute("SELECT content FROM objects WHERE name = ?", name).stream()
        .findFirst()
        .map(Bytes::of);
  }

  /** Reads the names in pages, so that the database is not locked while the visitor runs. */
  @Override
  public void list(String prefix, String after, Predicate<String> visitor) throws IOException {
    String query = "SELECT name FROM objects WHERE name > max(?, ?) ORDER BY name LIMIT ?";
    String last = after;
    List<byte[]> page;
    do {
      page = execute(query, prefix, last, PAGE_NAMES);
      for (byte[] name : page) {
        last = new String(name, UTF_8);
        if (!last.startsWith(prefix) || !visitor.test(last)) {
          return;
        }
      }
    } while (page.size() == PAGE_NAMES);
  }

  @Override
  public void delete(String name) throws IOException {
    execute("DELETE FROM objects WHERE name = ?", name);
  }

  @Override
  public void close() {}

  /** Runs a statement as one durable transaction, and returns the first column of its rows. */
  private List<byte[]> execute(String sql, Object... parameters) throws IOException {
    String url = "jdbc:sqlite:" + file.toUri() + "?synchronous=EXTRA&busy_timeout=60000";
    try (Connection database = DriverManager.getConnection(url);
        Statement schema = database.createStatement()) {
      schema.execute("CREATE TABLE IF NOT EXISTS objects (name TEXT PRIMARY KEY, content BLOB)");
      try (PreparedStatement statement = database.prepareStatement(sql)) {
        for (int i = 0; i < parameters.length; i++) {
          statement.setObject(i + 1, parameters[i]);
        }
        List<byte[]> column = new ArrayList<>();
        if (statement.execute()) {
          ResultSet rows = statement.getResultSet();
          while (rows.next()) {
            column.add(rows.getBytes(1));
          }
        }
        return column;
      }
    } catch (SQLException e) {
      throw new IOException("cannot use the database '" + file + "': " + e.getMessage(), e);
    }
  }
}
