// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.jdbc;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.consensuspostgres.journal.JournalException;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;

/** Creates a journal's tables and functions, checks them, and migrates those of older releases. */
@ThreadSafe
final class Schema {
  /** The result of {@code cairn_schema_version} in {@code schema.sql}. */
  private static final int VERSION = 1;

  /** The number of the last script {@code revision-N.sql}. */
  private static final int REVISION = 3;

  private static final List<String> TABLES =
      List.of(
          "head",
          "former_epochs",
          "members",
          "log",
          "log_0",
          "log_1",
          "snapshots",
          "snapshots_0",
          "snapshots_1");

  private static final String COUNT_RELATIONS =
      "SELECT count(*) FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE"
          + " n.nspname = ?";

  private final Database database;
  private final ServerWarnings warnings;
  private final EventLog log;

  /** A refused creation is retried, on the lane of either session. */
  private final AtomicBoolean hasWarnedOfKine = new AtomicBoolean();

  /** The key of the advisory locks. Older releases use the same key to create a journal. */
  private final int lockKey;

  Schema(Database database, ServerWarnings warnings, EventLog log) {
    this.database = database;
    this.warnings = warnings;
    this.log = log;
    this.lockKey = ("cairn " + database.schema()).hashCode();
  }

  /**
   * Brings the journal to this release's revision, if there is a journal.
   *
   * @throws JournalException if the journal is incomplete, or has an unknown version
   */
  void prepare(Connection connection) throws SQLException {
    begin(connection);
    boolean isOutdated = exists(connection) && revision(connection) < REVISION;
    commit(connection);
    if (!isOutdated) {
      return;
    }
    try {
      begin(connection);
      execute(connection, "SELECT pg_advisory_xact_lock(" + lockKey + ", 0)");
      migrate(connection);
      commit(connection);
    } catch (SQLException e) {
      throw new JournalException(
          "the schema of an older release cannot be migrated yet: " + SqlErrors.describe(e), e);
    }
    log.info(
        "migrated the schema",
        field("journal", database.toString()),
        field("schema-revision", REVISION));
  }

  /** Returns the ID of the cluster that owns the journal, if there is a journal. */
  OptionalLong findCluster(Connection connection) throws SQLException {
    return exists(connection)
        ? OptionalLong.of(number(connection, "SELECT cluster FROM " + database.qualify("head")))
        : OptionalLong.empty();
  }

  /** Creates the journal unless another member is faster, and returns the cluster that owns it. */
  long create(Connection connection, long cluster, long index, long term, long epoch)
      throws SQLException {
    begin(connection);
    execute(connection, "SELECT pg_advisory_xact_lock(" + lockKey + ")");
    OptionalLong found = findCluster(connection);
    if (found.isEmpty()) {
      // A restored store begins at a later index.
      if (index == 0) {
        warnOfKine(connection);
      }
      createTables(connection);
      try (PreparedStatement insert =
          connection.prepareStatement(
              "INSERT INTO head (cluster, epoch, term, last_index, start_index, boundary_index)"
                  + " VALUES (?, ?, ?, ?, ?, ?)")) {
        Session.bind(insert, cluster, epoch, term, index, index, index);
        insert.execute();
      }
      migrate(connection);
    }
    commit(connection);
    return found.orElse(cluster);
  }

  /** Looks for kine's table in the catalog, which needs no privilege on the table. */
  private void warnOfKine(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery(
                "SELECT c.relnamespace::regnamespace FROM pg_class c JOIN pg_attribute a ON"
                    + " a.attrelid = c.oid WHERE c.relname = 'kine' AND a.attname ="
                    + " 'prev_revision'")) {
      if (row.next() && !hasWarnedOfKine.getAndSet(true)) {
        log.warn(
            "this database has kine's table, but Cairn does not read it, and a new store is empty."
                + " To keep kine's data, copy it with 'cairnutl snapshot from-kine', and restore"
                + " that backup into a new schema",
            field("journal", database.toString()),
            field("table", row.getString(1) + ".kine"));
      }
    }
  }

  private boolean exists(Connection connection) throws SQLException {
    String markers =
        "SELECT count(*) FROM pg_proc p JOIN pg_namespace n ON n.oid = p.pronamespace"
            + " WHERE n.nspname = ? AND p.proname = 'cairn_schema_version'";
    if (number(connection, markers, database.schema()) == 0) {
      return false;
    }
    long version = number(connection, "SELECT " + database.qualify("cairn_schema_version()"));
    if (version != VERSION) {
      throw new JournalException(
          "the journal has version %d, but this release supports version %d; start a newer release"
              .formatted(version, VERSION));
    }
    // A restore creates each table's index after it has loaded the table's rows.
    String indexed =
        COUNT_RELATIONS
            + " AND c.relname = ANY (?)"
            + " AND EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisvalid)";
    if (number(connection, indexed, database.schema(), TABLES.toArray(String[]::new))
            < TABLES.size()
        || number(connection, "SELECT count(*) FROM " + database.qualify("head")) == 0) {
      throw new JournalException(
          "the journal is incomplete; wait until its dump has been loaded. If the load has failed,"
              + " load a complete dump into a new database");
    }
    return true;
  }

  private long revision(Connection connection) throws SQLException {
    // Revision 1 lacks the column.
    return number(
        connection,
        "SELECT coalesce((to_jsonb(h) ->> 'revision')::integer, 1) FROM "
            + database.qualify("head")
            + " h");
  }

  private void createTables(Connection connection) throws SQLException {
    if (number(connection, COUNT_RELATIONS, database.schema()) > 0) {
      throw new JournalException(
          "the schema contains tables of another application; name an empty or new schema with"
              + " --postgres-schema");
    }
    // Look the schema up first. CREATE SCHEMA IF NOT EXISTS needs the CREATE privilege even if the
    // schema exists.
    if (number(connection, "SELECT count(*) FROM pg_namespace WHERE nspname = ?", database.schema())
        == 0) {
      execute(connection, "CREATE SCHEMA \"" + database.schema() + '"');
    }
    execute(connection, script("schema.sql"));
  }

  private void migrate(Connection connection) throws SQLException {
    long revision = revision(connection);
    if (revision >= REVISION) {
      return;
    }
    // The functions must belong to the owner of the tables, not to a login that may be dropped.
    execute(
        connection,
        "SELECT set_config('role', pg_get_userbyid(relowner), true) FROM pg_class WHERE oid ="
            + " 'head'::regclass");
    execute(connection, script("functions.sql"));
    // The exchanges of other members queue behind ALTER TABLE, so it must not wait for long.
    execute(
        connection,
        "SELECT commit_durably(), end_stalled_sessions(); SET LOCAL lock_timeout = '250ms'");
    for (long next = revision + 1; next <= REVISION; next++) {
      execute(connection, script("revision-" + next + ".sql"));
    }
  }

  /** Begins a transaction that the server aborts if this member is lost. */
  private void begin(Connection connection) throws SQLException {
    connection.setAutoCommit(false);
    execute(
        connection,
        """
        SET LOCAL lock_timeout = '4s';
        SET LOCAL idle_in_transaction_session_timeout = '3s';
        SET LOCAL search_path = "%s", pg_temp
        """
            .formatted(database.schema()));
  }

  private void commit(Connection connection) throws SQLException {
    connection.clearWarnings();
    connection.commit();
    warnings.requireConfirmed(connection.getWarnings());
    connection.setAutoCommit(true);
  }

  private static String script(String name) {
    try (InputStream in = Objects.requireNonNull(Schema.class.getResourceAsStream(name))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void execute(Connection connection, String statements) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(statements);
    }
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
