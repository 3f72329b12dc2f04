// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendsqlite;

import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;

/** The pool of sessions for views. It keeps a few idle sessions, and limits the total number. */
final class Readers implements AutoCloseable {
  /** The maximum number of sessions. Each session has its own file handles and cache. */
  static final int SESSIONS_MAX = 256;

  private static final int KEPT_MAX = 4;

  private final SqliteFile file;

  /** The idle sessions. The deque's own monitor guards both the deque and {@code lent}. */
  private final Deque<Session> idle = new ArrayDeque<>();

  private int lent;

  Readers(SqliteFile file) {
    this.file = file;
  }

  /** Returns a session whose transaction sees the last completed commit. */
  Session begin() throws SQLException {
    Session session = borrow();
    boolean begun = false;
    try {
      session.run("BEGIN");
      // Run a dummy query to take the snapshot at once. SQLite does not take it until the
      // transaction's first read.
      session.run("SELECT 1 FROM sqlite_schema LIMIT 1");
      begun = true;
      return session;
    } finally {
      if (!begun) {
        returned();
        session.close();
      }
    }
  }

  private Session borrow() throws SQLException {
    synchronized (idle) {
      if (lent == SESSIONS_MAX) {
        throw new SQLException("the limit of " + SESSIONS_MAX + " open views is reached");
      }
      lent++;
      if (!idle.isEmpty()) {
        return idle.pop();
      }
    }
    boolean opened = false;
    try {
      Session session = file.openReader();
      opened = true;
      return session;
    } finally {
      if (!opened) {
        returned();
      }
    }
  }

  /** Ends the session's transaction and returns the session to the pool. */
  void end(Session session) throws SQLException {
    boolean keep = false;
    try {
      // End the transaction with ROLLBACK, because COMMIT fails if the transaction has read a
      // damaged page.
      session.run("ROLLBACK");
      synchronized (idle) {
        keep = idle.size() < KEPT_MAX;
        if (keep) {
          idle.push(session);
        }
      }
    } finally {
      returned();
      if (!keep) {
        session.close();
      }
    }
  }

  private void returned() {
    synchronized (idle) {
      lent--;
    }
  }

  /** Closes the idle sessions. All sessions must have been returned to the pool. */
  @Override
  public void close() throws SQLException {
    synchronized (idle) {
      while (!idle.isEmpty()) {
        idle.pop().close();
      }
    }
  }
}
