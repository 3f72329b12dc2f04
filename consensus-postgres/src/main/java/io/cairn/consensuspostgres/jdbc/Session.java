// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.jdbc;

import io.cairn.consensuspostgres.journal.JournalException;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.net.Socket;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;

/**
 * One connection to the primary, used on one lane. It connects when it is needed, and disconnects
 * after any failure.
 */
@ThreadSafe
final class Session {
  private static final long CONNECT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * Makes the server end the session of a lost member after ten seconds. That frees its locks even
   * if no other member is allowed to end the session.
   */
  private static final String DETECT_LOSS =
      "SET tcp_user_timeout = '10s'; SET tcp_keepalives_idle = 4; SET tcp_keepalives_interval = 2;"
          + " SET tcp_keepalives_count = 3";

  /** A task that runs SQL statements on the session's connection. */
  @FunctionalInterface
  interface Work<T> {
    T run(Connection connection) throws SQLException;
  }

  private final Database database;
  private final ServerCheck check;
  private final Lane lane;
  private final TimeSource time;
  private final long timeoutNanos;

  /** The index of the host to try first. All sessions of a journal share it. */
  private final AtomicInteger preferred;

  // Only the session's lane accesses these two fields.
  private @Nullable Connection connection;
  private int host;

  // The session's lane writes these three fields, and the watchdog reads them. At worst, a race
  // closes a connection needlessly.
  private volatile @Nullable Socket socket;
  private volatile long deadlineNanos;
  private volatile boolean working;

  // The watchdog and the close method set these flags, and the session's lane reads them.
  private volatile boolean timedOut;
  private volatile boolean closed;

  Session(
      Database database,
      ServerCheck check,
      AtomicInteger preferred,
      Lane lane,
      TimeSource time,
      long timeoutNanos) {
    this.database = database;
    this.check = check;
    this.preferred = preferred;
    this.lane = lane;
    this.time = time;
    this.timeoutNanos = timeoutNanos;
  }

  <T> CompletionStage<T> call(Work<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    lane.execute(() -> {
      try {
        result.complete(run(work));
      } catch (JournalException e) {
        result.completeExceptionally(e);
      }
    });
    return result;
  }

  private <T> T run(Work<T> work) {
    try {
      Connection open = connect();
      try {
        allow(timeoutNanos);
        return work.run(open);
      } catch (SQLException | JournalException e) {
        disconnect();
        throw new JournalException(describe(e), e);
      }
    } finally {
      working = false;
    }
  }

  /**
   * Makes the next connection attempt start with a different host. The current host may still
   * accept connections even if another host has replaced it as primary.
   */
  void preferNextHost() {
    preferred.compareAndSet(host, (host + 1) % database.url().hosts().size());
  }

  private Connection connect() {
    Connection open = connection;
    if (open != null && host == preferred.get() && !closed) {
      return open;
    }
    disconnect();
    int count = database.url().hosts().size();
    int first = preferred.get();
    Map<Integer, String> failures = new TreeMap<>();
    for (int i = 0; i < count && !closed; i++) {
      host = (first + i) % count;
      try {
        open = Connector.open(database, host, () -> allow(CONNECT_NANOS), this::track);
        connection = open;
        check.run(open);
        tuneIfDirect(open);
        open.clearWarnings();
        preferred.set(host);
        return open;
      } catch (SQLException | JournalException e) {
        disconnect();
        failures.put(host, describe(e));
      }
    }
    throw new JournalException(
        closed ? "the member has stopped" : String.join(" | ", failures.values()));
  }

  /**
   * Enables named prepared statements, binary results and TCP timeouts, unless the connection goes
   * through a pooler. A pooler can be detected because it reports a made-up process ID, which
   * differs from {@code pg_backend_pid()}.
   */
  private static void tuneIfDirect(Connection connection) throws SQLException {
    PGConnection driver = connection.unwrap(PGConnection.class);
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("SELECT pg_backend_pid()")) {
      if (row.next() && row.getInt(1) == driver.getBackendPID()) {
        driver.setPrepareThreshold(1);
        statement.execute(DETECT_LOSS);
      }
    }
  }

  private void track(Socket opened) {
    socket = opened;
    // After an abort, the driver may retry on a new socket, with or without TLS. Close that socket
    // too.
    if (closed || timedOut) {
      closeSocket();
    }
  }

  private void allow(long nanos) {
    deadlineNanos = time.nanos() + nanos;
    timedOut = false;
    working = true;
    if (closed) {
      // close() leaves the socket open if the working flag is false. Another thread may have called
      // close() just before the flag was set, so close the socket here.
      closeSocket();
    }
  }

  private String describe(Exception failure) {
    String why =
        timedOut
            ? "the server did not respond in time; it may be unreachable, or be waiting for a"
                + " synchronous standby"
            : failure instanceof SQLException error
                ? SqlErrors.describe(error)
                : failure.getMessage();
    return database.url().hosts().get(host) + ": " + why;
  }

  /** Aborts a call that has passed its deadline. Any thread may call this method. */
  void watch() {
    if (working && time.nanos() - deadlineNanos > 0) {
      timedOut = true;
      closeSocket();
    }
  }

  /** Aborts the call in flight, and makes all later calls fail. Any thread may call this method. */
  void close() {
    closed = true;
    if (working) {
      closeSocket();
    }
    lane.execute(this::disconnect);
  }

  private void disconnect() {
    Connection open = connection;
    connection = null;
    try {
      if (open != null) {
        open.close();
      }
    } catch (SQLException _) {
      closeSocket(); // The connection is broken, so just close its socket.
    }
  }

  private void closeSocket() {
    Socket open = socket;
    try {
      if (open != null) {
        open.close();
      }
    } catch (IOException _) {
      socket = null; // The descriptor is released even if close reports an error.
    }
  }

  static void bind(PreparedStatement statement, Object... arguments) throws SQLException {
    for (int i = 0; i < arguments.length; i++) {
      if (arguments[i] instanceof Bytes bytes) {
        boolean isWhole = bytes.length() == bytes.array().length;
        statement.setBytes(i + 1, isWhole ? bytes.array() : bytes.toByteArray());
      } else {
        statement.setObject(i + 1, arguments[i]);
      }
    }
  }
}
