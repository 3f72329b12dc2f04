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
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Checks that a server can keep the journal's guarantees. The check runs on each new connection.
 */
@ThreadSafe
final class ServerCheck {
  /**
   * The query identifies standbys by name, because an unprivileged role can see the names of
   * replication clients but not their state.
   */
  private static final String QUERY =
      """
      SELECT pg_is_in_recovery(), current_setting('transaction_isolation'), current_setting('fsync'),
          (SELECT string_agg(r.application_name, ', ')
              FROM pg_stat_replication r JOIN pg_stat_activity a USING (pid)
              WHERE current_setting('synchronous_standby_names') = '' AND a.datid IS NULL
                  AND r.application_name !~ '^(pg_basebackup|pg_receivewal|barman_)')
      """;

  private final Database database;
  private final EventLog log;
  private final Set<String> warned = ConcurrentHashMap.newKeySet();

  // Whether any check has passed so far. Checks may run on any lane.
  private volatile boolean passed;

  ServerCheck(Database database, EventLog log) {
    this.database = database;
    this.log = log;
  }

  /** Throws {@link JournalException} if the server must not be used. */
  void run(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(QUERY)) {
      row.next();
      if (row.getBoolean(1)) {
        throw new JournalException("the server is a standby; name the primary in --postgres-url");
      }
      if (!row.getString(2).equals("read committed")) {
        throw new JournalException(
            "the journal needs the isolation level 'read committed'; run ALTER ROLE ... SET"
                + " default_transaction_isolation = 'read committed'");
      }
      if (row.getString(3).equals("off")) {
        warn("the database runs with fsync = off, so a power failure can destroy the store");
      }
      String standbys = row.getString(4);
      if (standbys != null && !database.acceptsAsynchronousStandbys()) {
        asynchronous(standbys);
      }
    }
    var _ = Schema.exists(connection, database);
    passed = true;
  }

  /**
   * Handles a server that has only asynchronous standbys. The server is refused if no check has
   * passed yet. Otherwise only a warning is logged, because the standbys of a newly promoted
   * primary may be asynchronous for a while.
   */
  private void asynchronous(String standbys) {
    String message =
        "the database has only asynchronous standbys (%s), so a fail-over can lose acknowledged writes; set synchronous_standby_names, or accept that with --postgres-allow-async-standbys"
            .formatted(standbys);
    if (!passed) {
      throw new JournalException(message);
    }
    warn(message);
  }

  private void warn(String message) {
    if (warned.add(message)) {
      log.warn(message, field("journal", database.toString()));
    }
  }
}
