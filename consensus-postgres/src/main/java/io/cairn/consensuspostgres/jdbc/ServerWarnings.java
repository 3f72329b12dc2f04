// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.jdbc;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.consensuspostgres.journal.JournalException;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;
import java.sql.SQLWarning;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PSQLWarning;

/** Decides what the server's warnings mean for a commit. */
@ThreadSafe
final class ServerWarnings {
  private static final String NOTICE = "00000";

  private final Database database;
  private final EventLog log;

  /** The server's functions whose warnings have been logged. The texts vary without bound. */
  private final Set<String> logged = ConcurrentHashMap.newKeySet();

  ServerWarnings(Database database, EventLog log) {
    this.database = database;
    this.log = log;
  }

  /**
   * Throws if a commit may not have been replicated (J2), and logs all other warnings. If the wait
   * for a standby is cancelled, PostgreSQL reports success with a warning. That warning has no code
   * of its own, and its text is translated, so it is recognized by its origin. A warning without an
   * origin is treated the same way.
   */
  void requireConfirmed(@Nullable SQLWarning first) {
    for (SQLWarning warning = first; warning != null; warning = warning.getNextWarning()) {
      if (NOTICE.equals(warning.getSQLState())) {
        continue;
      }
      String text = String.valueOf(warning.getMessage());
      String origin =
          warning instanceof PSQLWarning sent ? sent.getServerErrorMessage().getRoutine() : null;
      if (origin == null || origin.startsWith("SyncRep")) {
        throw new JournalException(
            "the commit is not confirmed, because the server sent a warning: " + text);
      }
      if (logged.add(origin)) {
        log.warn(
            "the database has sent a warning; the server's log has the details",
            field("journal", database.toString()),
            field("warning", text));
      }
    }
  }
}
