// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.jdbc;

import io.cairn.consensuspostgres.journal.Head;
import io.cairn.consensuspostgres.journal.Journal;
import io.cairn.consensuspostgres.journal.JournalException;
import io.cairn.consensuspostgres.journal.Request;
import io.cairn.consensuspostgres.journal.Response;
import io.cairn.consensuspostgres.journal.StoredSnapshot;
import io.cairn.internal.TaskGroup;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.Bytes;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A journal that is stored in a PostgreSQL schema. Exchanges (the requests that append and fetch
 * entries) have their own connection, so that snapshot transfers do not delay them.
 */
@ThreadSafe
public final class PostgresJournal implements Journal {
  private static final long EXCHANGE_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long HOUSEKEEPING_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final long WATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long CHECK_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final Request.Append NO_APPEND = new Request.Append(0, Bytes.EMPTY, false, 0, 0);

  /** The verdicts, indexed by the numeric codes that {@code functions.sql} returns. */
  private static final List<Response.Verdict> VERDICTS =
      List.of(
          Response.Verdict.ACCEPTED,
          Response.Verdict.FENCED,
          Response.Verdict.LOST,
          Response.Verdict.OTHER_CLUSTER);

  /** Reads the result of a statement. */
  @FunctionalInterface
  private interface Reader<T> {
    T read(ResultSet rows) throws SQLException;
  }

  private final Database database;

  private final TimeSource time;
  private final ServerWarnings warnings;
  private final Schema schema;
  private final ServerCheck check;
  private final TaskGroup watchdog;
  private final Session exchanges;
  private final Session housekeeping;
  private final String exchangeQuery;

  // When the standbys were last checked. Only the lane of the exchanges changes this field.
  private long checkedNanos;

  /** Creates the journal client and its lanes. The database connections are opened on first use. */
  public PostgresJournal(Database database, Scheduler scheduler, TimeSource time, EventLog log) {
    this.database = database;

    this.time = time;
    checkedNanos = time.nanos();
    warnings = new ServerWarnings(database, log);
    schema = new Schema(database, warnings, log);
    check = new ServerCheck(database, schema, log);
    AtomicInteger host = new AtomicInteger();
    exchanges =
        new Session(database, check, host, scheduler.lane("postgres"), time, EXCHANGE_NANOS);
    housekeeping =
        new Session(
            database, check, host, scheduler.lane("postgres-snapshots"), time, HOUSEKEEPING_NANOS);
    exchangeQuery = call("exchange", 15);
    watchdog = new TaskGroup(scheduler, scheduler.lane("postgres-timeouts"));
    watchdog.every(WATCH_NANOS, exchanges::watch);
    watchdog.every(WATCH_NANOS, housekeeping::watch);
  }

  @Override
  public String location() {
    return database.toString();
  }

  @Override
  public CompletionStage<Long> create(long cluster, long index, long term, long epoch) {
    return onPrimary(connection -> {
      OptionalLong found = schema.findCluster(connection);
      if (found.isPresent()) {
        return found.getAsLong();
      }
      check.requireFitForNewStore(connection);
      return schema.create(connection, cluster, index, term, epoch);
    });
  }

  @Override
  public CompletionStage<OptionalLong> findCluster() {
    return onPrimary(schema::findCluster);
  }

  @Override
  public CompletionStage<Response> exchange(Request request) {
    Request.Sender sender = request.sender();
    Request.Append append = Objects.requireNonNullElse(request.append(), NO_APPEND);
    return onPrimary(connection ->
        queryOrUnblock(
            connection,
            exchangeQuery,
            PostgresJournal::response,
            sender.cluster(),
            sender.member(),
            sender.boot(),
            sender.run(),
            request.sequence(),
            request.epoch(),
            request.seen(),
            request.held(),
            (long) request.bytesMax(),
            (long) append.count(),
            append.ifEmpty(),
            append.ifTerm(),
            append.leader(),
            append.data(),
            request.isWaiting()));
  }

  private <T> CompletionStage<T> onPrimary(Session.Work<T> work) {
    return exchanges.call(connection -> {
      try {
        if (time.nanos() - checkedNanos > CHECK_NANOS) {
          checkedNanos = time.nanos();
          check.warnOfStandbys(connection);
        }
        return work.run(connection);
      } catch (SQLException | JournalException e) {
        exchanges.preferNextHost();
        throw e;
      }
    });
  }

  private static Response response(ResultSet rows) throws SQLException {
    rows.next();
    long[] n = numbers(rows);
    List<Response.Presence> members = new ArrayList<>();
    List<Response.Batch> batches = new ArrayList<>();
    while (rows.next()) {
      long[] row = numbers(rows);
      if (rows.getInt(1) == 1) {
        members.add(new Response.Presence(row[0], row[1], row[2], row[3]));
      } else {
        batches.add(new Response.Batch(row[0], row[1], Bytes.of(rows.getBytes(3))));
      }
    }
    StoredSnapshot snapshot = new StoredSnapshot(n[9], n[10], (int) n[11], n[12]);
    return new Response(
        VERDICTS.get((int) n[0]),
        new Head(
            n[1],
            n[2],
            n[3],
            n[4],
            n[5],
            n[6],
            n[7],
            n[8],
            snapshot,
            n[17] != 0,
            n[16],
            n[18] != 0),
        new Response.Receipt(n[13], n[14], n[15]),
        members,
        batches);
  }

  private static long[] numbers(ResultSet rows) throws SQLException {
    return Arrays.stream((Long[]) rows.getArray(2).getArray()).mapToLong(Long::longValue).toArray();
  }

  @Override
  public CompletionStage<Void> rotate() {
    return perform("rotate");
  }

  @Override
  public CompletionStage<Void> trim() {
    return perform("trim_log");
  }

  @Override
  public CompletionStage<Void> beginSnapshot(long id) {
    return perform("begin_snapshot", id);
  }

  @Override
  public CompletionStage<Void> writeChunk(long id, int number, Bytes data) {
    return perform("write_chunk", id, (long) number, data);
  }

  @Override
  public CompletionStage<Void> completeSnapshot(StoredSnapshot snapshot, long epoch) {
    return perform(
        "complete_snapshot",
        snapshot.id(),
        snapshot.index(),
        (long) snapshot.chunks(),
        snapshot.bytes(),
        epoch);
  }

  @Override
  public CompletionStage<Void> distrustSnapshot() {
    return perform("distrust_snapshot");
  }

  @Override
  public CompletionStage<Bytes> readChunk(long id, int number) {
    String query =
        "SELECT data FROM " + database.qualify("snapshots") + " WHERE id = ? AND number = ?";
    Reader<Bytes> chunk =
        rows -> {
          if (!rows.next()) {
            throw new JournalException("the snapshot was replaced while it was read");
          }
          return Bytes.of(rows.getBytes(1));
        };
    return housekeeping.call(connection -> query(connection, query, chunk, id, number));
  }

  private CompletionStage<Void> perform(String function, Object... arguments) {
    String query = call(function, arguments.length);
    return housekeeping
        .call(connection -> queryOrUnblock(connection, query, ResultSet::next, arguments))
        .thenRun(() -> {});
  }

  /**
   * Runs a statement. If a lock times out, this method ends stalled sessions, so that the next
   * attempt can succeed.
   */
  private <T> T queryOrUnblock(
      Connection connection, String query, Reader<T> reader, Object... arguments)
      throws SQLException {
    try {
      return query(connection, query, reader, arguments);
    } catch (SQLException e) {
      if (SqlErrors.LOCK_NOT_AVAILABLE.equals(e.getSQLState())) {
        var _ = query(connection, call("end_stalled_sessions", 0), ResultSet::next);
      }
      throw e;
    }
  }

  private String call(String function, int arguments) {
    String marks = String.join(", ", Collections.nCopies(arguments, "?"));
    return "SELECT * FROM " + database.qualify(function) + "(" + marks + ")";
  }

  /** Runs a statement as one transaction. The driver returns after the commit. */
  private <T> T query(Connection connection, String query, Reader<T> reader, Object... arguments)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(query)) {
      Session.bind(statement, arguments);
      try (ResultSet rows = statement.executeQuery()) {
        warnings.requireConfirmed(statement.getWarnings());
        return reader.read(rows);
      }
    }
  }

  @Override
  public void close() {
    watchdog.stop();
    exchanges.close();
    housekeeping.close();
  }
}
