// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.jdbc;

import static io.cairn.consensuspostgres.journal.Client.createIn;
import static io.cairn.consensuspostgres.journal.Client.get;

import io.cairn.consensuspostgres.journal.Client;
import io.cairn.consensuspostgres.journal.Journal;
import io.cairn.environment.SystemTime;
import io.cairn.environment.ThreadLanes;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.tls.TlsProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** Opens the journals of one test, records what they log, and closes them. */
public final class Journals implements AutoCloseable, EventLog {
  private static final AtomicLong SCHEMAS = new AtomicLong();

  /** A schema name that no other test uses. */
  final String schema = "store_" + SCHEMAS.incrementAndGet();

  final List<String> logged = new CopyOnWriteArrayList<>();

  private final ThreadLanes lanes = new ThreadLanes(AssertionError::new);
  private final List<Journal> opened = new ArrayList<>();

  /** Connects a member to the test's schema, and creates the journal if necessary. */
  Client client(PostgresServer server, long member) {
    Journal journal = open(PostgresServer.url(server.address()));
    get(createIn(journal));
    return new Client(journal, member);
  }

  public Journal open(String url) {
    return open(url, schema, PostgresServer.PASSWORD);
  }

  Journal open(String url, String inSchema, String password) {
    Journal journal =
        new PostgresJournal(database(url, inSchema, password), lanes, new SystemTime(), this);
    opened.add(journal);
    return journal;
  }

  static Database database(String url, String inSchema, String password) {
    return new Database(
        DatabaseUrl.parse(url),
        inSchema,
        Optional.empty(),
        Optional.of(password),
        false,
        TlsProvider.NONE);
  }

  @Override
  public boolean writes(Level level) {
    return true;
  }

  @Override
  public void log(Level level, String message, Field... fields) {
    logged.add(message + " " + List.of(fields));
  }

  @Override
  public void close() {
    opened.forEach(Journal::close);
    lanes.close();
  }
}
