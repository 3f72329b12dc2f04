// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendsqlite;

import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Rewrites the rows of sparse pages into full ones. SQLite merges a page only when it is less than
 * a third full, and ascending keys never refill the gaps of deleted rows. {@code VACUUM} would
 * block commits while it copies the whole file.
 */
final class SqlitePacker {
  private static final int STEP_BYTES = 1 << 20;

  /** A step may write at most this many times the bytes that it frees. */
  private static final int COST_MAX = 64;

  /** A longer value is left in place, so that a step's memory is bounded. */
  private static final int VALUE_BYTES_MAX = 2 << 20;

  private final Session session;
  private final SqliteWriter writer;
  private final Table table;

  /** Newer rows are left out, because commits could add them faster than they are packed. */
  private final Bytes last;

  private Bytes packed = Bytes.EMPTY;

  SqlitePacker(Session session, SqliteWriter writer, Table table, Bytes last) {
    this.session = session;
    this.writer = writer;
    this.table = table;
    this.last = last;
  }

  boolean isDone() {
    return packed.compareTo(last) >= 0;
  }

  /** Packs the next rows in the caller's transaction, and returns whether to commit it. */
  boolean step() throws SQLException {
    String sql =
        "SELECT k, v FROM "
            + SqliteFile.quoted(table)
            + " WHERE k > ? AND length(v) <= "
            + VALUE_BYTES_MAX
            + " ORDER BY k";
    List<Mutation> deletions = new ArrayList<>();
    List<Mutation> puts = new ArrayList<>();
    long bytes = 0;
    PreparedStatement statement = session.borrow(sql);
    statement.setBytes(1, SqliteWriter.array(packed));
    packed = last;
    try (ResultSet rows = statement.executeQuery()) {
      while (bytes < STEP_BYTES && rows.next()) {
        packed = SqliteCursor.bytes(rows, 1);
        Bytes value = SqliteCursor.bytes(rows, 2);
        deletions.add(new Mutation.Delete(table, packed));
        puts.add(new Mutation.Put(table, packed, value));
        bytes += packed.length() + value.length();
      }
    }
    session.giveBack(sql, statement);
    long before = SqliteFile.usedBytes(session);
    writer.apply(deletions);
    writer.apply(puts);
    return (before - SqliteFile.usedBytes(session)) * COST_MAX > bytes;
  }
}
