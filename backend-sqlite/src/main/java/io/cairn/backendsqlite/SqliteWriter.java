// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendsqlite;

import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Turns mutations into multi-row statements. Each statement has an overhead, so one statement with
 * 32 rows takes a third of the CPU time of 32 single-row statements.
 *
 * <p>Consecutive puts to one table are grouped, and so are consecutive deletions. Each group is
 * executed before the mutations that follow it, so the order is preserved.
 */
final class SqliteWriter {
  /** The allowed row counts for a statement, largest first. */
  private static final int[] ROWS = {32, 8, 1};

  /**
   * The maximum number of bytes in one multi-row statement. A longer value gets its own statement.
   */
  private static final int RUN_BYTES_MAX = 512 << 10;

  private record Shape(Table table, boolean puts, int rows) {}

  private final Session session;
  private final Map<Shape, PreparedStatement> statements = new LinkedHashMap<>();
  private final List<Mutation> run = new ArrayList<>();
  private @Nullable Table runTable;
  private boolean runOfPuts;
  private int runBytes;

  SqliteWriter(Session session) {
    this.session = session;
  }

  /** Applies a batch. The caller begins and commits the transaction. */
  void apply(List<Mutation> batch) throws SQLException {
    for (Mutation mutation : batch) {
      switch (mutation) {
        case Mutation.Put put -> add(put, true, put.key().length() + put.value().length());
        case Mutation.Delete delete -> add(delete, false, delete.key().length());
        case Mutation.DeleteRange range -> {
          flush();
          deleteRange(range);
        }
      }
    }
    flush();
  }

  /** Discards the rest of a failed batch. */
  void forget() {
    run.clear();
    runBytes = 0;
  }

  private void add(Mutation mutation, boolean isPut, int mutationBytes) throws SQLException {
    boolean fits =
        runOfPuts == isPut
            && mutation.table().equals(runTable)
            && run.size() < ROWS[0]
            && runBytes + mutationBytes <= RUN_BYTES_MAX;
    if (!fits) {
      flush();
      runTable = mutation.table();
      runOfPuts = isPut;
    }
    run.add(mutation);
    runBytes += mutationBytes;
  }

  private void flush() throws SQLException {
    int done = 0;
    for (int rows : ROWS) {
      while (run.size() - done >= rows) {
        execute(new Shape(run.getFirst().table(), runOfPuts, rows), done);
        done += rows;
      }
    }
    run.clear();
    runBytes = 0;
  }

  private void execute(Shape shape, int first) throws SQLException {
    PreparedStatement statement = statement(shape);
    int parameter = 1;
    for (int i = first; i < first + shape.rows(); i++) {
      switch (run.get(i)) {
        case Mutation.Put put -> {
          statement.setBytes(parameter++, array(put.key()));
          statement.setBytes(parameter++, array(put.value()));
        }
        case Mutation.Delete delete -> statement.setBytes(parameter++, array(delete.key()));
        case Mutation.DeleteRange _ ->
            throw new IllegalStateException("a range deletion cannot be batched");
      }
    }
    statement.executeUpdate();
    statement.clearParameters();
  }

  private PreparedStatement statement(Shape shape) throws SQLException {
    PreparedStatement statement = statements.get(shape);
    if (statement == null) {
      statement = session.borrow(sql(shape));
      statements.put(shape, statement);
    }
    return statement;
  }

  /**
   * Builds the statement. In a WITHOUT ROWID table, REPLACE writes without first searching for an
   * old row.
   */
  private static String sql(Shape shape) {
    String table = SqliteFile.quoted(shape.table());
    return shape.puts()
        ? "REPLACE INTO " + table + " (k, v) VALUES (?, ?)" + ", (?, ?)".repeat(shape.rows() - 1)
        : "DELETE FROM " + table + " WHERE k IN (?" + ", ?".repeat(shape.rows() - 1) + ")";
  }

  private void deleteRange(Mutation.DeleteRange range) throws SQLException {
    String sql = "DELETE FROM " + SqliteFile.quoted(range.table()) + " WHERE k >= ?";
    if (!range.to().isEmpty()) {
      sql += " AND k < ?";
    }
    PreparedStatement statement = session.borrow(sql);
    statement.setBytes(1, array(range.from()));
    if (!range.to().isEmpty()) {
      statement.setBytes(2, array(range.to()));
    }
    statement.executeUpdate();
    session.giveBack(sql, statement);
  }

  /**
   * Returns an array with exactly these bytes. No copy is made if the bytes fill their whole
   * backing array.
   */
  static byte[] array(Bytes bytes) {
    return bytes.compact().array();
  }
}
