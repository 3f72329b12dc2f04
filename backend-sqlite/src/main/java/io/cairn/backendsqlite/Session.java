// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendsqlite;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A SQLite connection that caches its prepared statements.
 *
 * <p>A statement is borrowed by one user at a time. If a SQL string embeds a number that changes
 * between calls, use {@link #runOnce}. Otherwise every variant would be cached, at about 2 KiB
 * each. This class is as thread-safe as a SQLite connection.
 */
final class Session implements AutoCloseable {
  /** The number of idle statements that are kept for one SQL string. */
  private static final int KEPT_MAX = 4;

  /** The maximum number of distinct SQL strings; the engine has a few dozen. */
  static final int TEXTS_MAX = 256;

  private final Connection connection;

  /**
   * The idle statements for each SQL string. Synchronize on the map to access it, and never call
   * SQLite while holding the lock.
   */
  private final Map<String, Deque<PreparedStatement>> idle = new LinkedHashMap<>();

  Session(Connection connection) {
    this.connection = connection;
  }

  /**
   * Returns a prepared statement for {@code sql}. The caller must release it with {@link
   * #giveBack}.
   */
  PreparedStatement borrow(String sql) throws SQLException {
    synchronized (idle) {
      Deque<PreparedStatement> kept = idle.get(sql);
      if (kept != null && !kept.isEmpty()) {
        return kept.pop();
      }
    }
    return connection.prepareStatement(sql);
  }

  /** Clears a statement's parameters and caches the statement for reuse. */
  void giveBack(String sql, PreparedStatement statement) throws SQLException {
    statement.clearParameters();
    synchronized (idle) {
      Deque<PreparedStatement> kept = idle.get(sql);
      if (kept == null && idle.size() < TEXTS_MAX) {
        kept = new ArrayDeque<>();
        idle.put(sql, kept);
      }
      if (kept != null && kept.size() < KEPT_MAX) {
        kept.push(statement);
        return;
      }
    }
    statement.close();
  }

  /** Runs a statement that returns at most one row, and ignores the result. */
  void run(String sql) throws SQLException {
    PreparedStatement statement = borrow(sql);
    if (statement.execute()) {
      statement.getResultSet().close();
    }
    giveBack(sql, statement);
  }

  /**
   * Runs a statement without preparing or caching it. Use this method for a statement that works
   * row by row but returns no columns. If such a statement is prepared, the driver stops it after
   * the first row.
   */
  void runOnce(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.executeUpdate(sql);
    }
  }

  /** Runs a query and returns the first {@code count} columns of its first row as numbers. */
  long[] numbers(String sql, int count) throws SQLException {
    PreparedStatement statement = borrow(sql);
    long[] numbers = new long[count];
    try (ResultSet rows = statement.executeQuery()) {
      rows.next();
      for (int i = 0; i < count; i++) {
        numbers[i] = rows.getLong(i + 1);
      }
    }
    giveBack(sql, statement);
    return numbers;
  }

  Connection connection() {
    return connection;
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
