// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.jdbc;

import io.cairn.consensuspostgres.journal.JournalException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;

/** Creates a journal's tables and functions, and checks the schema version. */
final class Schema {
  /** The result of {@code cairn_schema_version} in {@code schema.sql}. */
  private static final int VERSION = 1;

  private Schema() {}

  /**
   * Whether the schema has a journal.
   *
   * @throws JournalException if the journal has a version that this release does not know
   */
  static boolean exists(Connection connection, Database database) throws SQLException {
    String marker =
        "pg_proc p JOIN pg_namespace n ON n.oid = p.pronamespace"
            + " WHERE n.nspname = ? AND p.proname = 'cairn_schema_version'";
    if (count(connection, marker, database) == 0) {
      return false;
    }
    long version = number(connection, "SELECT " + database.qualify("cairn_schema_version()"));
    if (version != VERSION) {
      throw new JournalException(
          "the journal has version %d, but this release supports version %d; start a newer release"
              .formatted(version, VERSION));
    }
    return true;
  }

  /**
   * Creates the journal if it does not exist, and returns the ID of the cluster that owns the
   * journal.
   */
  static long create(
      Connection connection, Database database, long cluster, long index, long term, long epoch)
      throws SQLException {
    connection.setAutoCommit(false);
    try (Statement statement = connection.createStatement()) {
      // Take a lock, so that members that start at the same time run this code one after another.
      statement.execute("SET LOCAL lock_timeout = '4s'");
      statement.execute(
          "SELECT pg_advisory_xact_lock(" + ("cairn " + database.schema()).hashCode() + ")");
      if (!exists(connection, database)) {
        createObjects(statement, database);
        try (PreparedStatement insert =
            connection.prepareStatement(
                "INSERT INTO head (cluster, epoch, term, last_index, start_index, boundary_index)"
                    + " VALUES (?, ?, ?, ?, ?, ?)")) {
          Session.bind(insert, cluster, epoch, term, index, index, index);
          insert.execute();
        }
        statement.execute("SELECT commit_durably()");
      }
    }
    long found = number(connection, "SELECT cluster FROM " + database.qualify("head"));
    connection.commit();
    Session.requireNoWarning(connection.getWarnings());
    connection.setAutoCommit(true);
    return found;
  }

  private static void createObjects(Statement statement, Database database) throws SQLException {
    Connection connection = statement.getConnection();
    String relations =
        "pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE n.nspname = ?";
    if (count(connection, relations, database) > 0) {
      throw new JournalException(
          "the schema contains tables of another application; name an empty or new schema with"
              + " --postgres-schema");
    }
    // Look the schema up first. CREATE SCHEMA IF NOT EXISTS needs the CREATE privilege even if the
    // schema exists.
    if (count(connection, "pg_namespace WHERE nspname = ?", database) == 0) {
      statement.execute("CREATE SCHEMA \"" + database.schema() + '"');
    }
    statement.execute("SET LOCAL search_path = \"" + database.schema() + "\", pg_temp");
    statement.execute(script());
  }

  private static String script() {
    try (InputStream in = Objects.requireNonNull(Schema.class.getResourceAsStream("schema.sql"))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static long count(Connection connection, String from, Database database)
      throws SQLException {
    return number(connection, "SELECT count(*) FROM " + from, database.schema());
  }

  private static long number(Connection connection, String query, Object... arguments)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(query)) {
      Session.bind(statement, arguments);
      try (ResultSet row = statement.executeQuery()) {
        row.next();
        return row.getLong(1);
      }
    }
  }
}
