// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.jdbc;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.consensuspostgres.journal.JournalException;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Checks that a server can keep the journal's guarantees. */
@ThreadSafe
final class ServerCheck {
  /** Neon turns fsync off, because commits wait for its storage service, the "walproposer". */
  private static final String SETTINGS =
      """
      SELECT pg_is_in_recovery(), current_setting('transaction_isolation'),
          current_setting('fsync') = 'off' AND current_setting('synchronous_standby_names') <> 'walproposer'
      """;

  /**
   * A standby always has a name, and replays the WAL. An unprivileged role sees only the names of
   * replication clients, so a backup tool with an unknown name passes for a standby.
   */
  private static final String STANDBYS =
      """
      SELECT string_agg(DISTINCT r.application_name, ', ')
          FROM pg_stat_replication r JOIN pg_stat_activity a USING (pid)
          WHERE a.datid IS NULL AND (r.state IS NULL OR r.replay_lsn IS NOT NULL)
              AND r.application_name !~ '^($|pg_basebackup|pg_receivewal|barman_)'
      """;

  private static final String VISIBILITY =
      """
      SELECT current_setting('synchronous_standby_names') <> '',
          has_table_privilege('pg_stat_replication', 'SELECT') AND has_table_privilege('pg_stat_activity', 'SELECT')
      """;

  private enum Risk {
    NO_FSYNC,
    UNKNOWN_STANDBYS,
    ASYNCHRONOUS_STANDBYS
  }

  private final Database database;
  private final Schema schema;
  private final EventLog log;

  /** The last warning about each risk. Checks run on the lanes of both sessions. */
  private final Map<Risk, String> warned = new ConcurrentHashMap<>();

  ServerCheck(Database database, Schema schema, EventLog log) {
    this.database = database;
    this.schema = schema;
    this.log = log;
  }

  /** Checks a new connection, and throws {@link JournalException} if it must not be used. */
  void run(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(SETTINGS)) {
      row.next();
      if (row.getBoolean(1)) {
        throw new JournalException("the server is a standby; name the primary in --postgres-url");
      }
      if (!row.getString(2).equals("read committed")) {
        throw new JournalException(
            "the journal needs the isolation level 'read committed'; run ALTER ROLE ... SET"
                + " default_transaction_isolation = 'read committed'");
      }
      if (row.getBoolean(3)) {
        warn(
            Risk.NO_FSYNC,
            "the database runs with fsync = off, so a power failure can destroy the store");
      }
    }
    warnOfStandbys(connection);
    schema.prepare(connection);
  }

  /**
   * Warns if the server has only asynchronous standbys. An existing store keeps serving, because
   * attaching a replica or a backup tool must not cause an outage at the next restart.
   */
  void warnOfStandbys(Connection connection) throws SQLException {
    findStandbyProblem(connection)
        .ifPresentOrElse(
            problem -> warn(Risk.ASYNCHRONOUS_STANDBYS, problem),
            () -> warned.remove(Risk.ASYNCHRONOUS_STANDBYS));
  }

  /** Refuses to create a store on a server that has only asynchronous standbys. */
  void requireFitForNewStore(Connection connection) throws SQLException {
    Optional<String> problem = findStandbyProblem(connection);
    if (problem.isPresent()) {
      throw new JournalException(problem.get());
    }
  }

  private Optional<String> findStandbyProblem(Connection connection) throws SQLException {
    if (database.acceptsAsynchronousStandbys()) {
      return Optional.empty();
    }
    try (Statement statement = connection.createStatement()) {
      try (ResultSet row = statement.executeQuery(VISIBILITY)) {
        row.next();
        if (row.getBoolean(1)) {
          return Optional.empty();
        }
        if (!row.getBoolean(2)) {
          warn(
              Risk.UNKNOWN_STANDBYS,
              "this member cannot tell whether the database has asynchronous standbys; grant its"
                  + " role SELECT on pg_stat_activity and pg_stat_replication");
          return Optional.empty();
        }
      }
      try (ResultSet row = statement.executeQuery(STANDBYS)) {
        row.next();
        return Optional.ofNullable(row.getString(1)).map(ServerCheck::describeAsynchronous);
      }
    }
  }

  private static String describeAsynchronous(String standbys) {
    return "the database has only asynchronous standbys ("
        + standbys
        + "), so a fail-over can lose acknowledged writes; set synchronous_standby_names. If these"
        + " clients are never promoted, or to accept the risk, set --postgres-allow-async-standbys";
  }

  private void warn(Risk risk, String message) {
    if (!message.equals(warned.put(risk, message))) {
      log.warn(message, field("journal", database.toString()));
    }
  }
}
