// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.jdbc;

import static io.cairn.consensuspostgres.journal.Client.CLUSTER;
import static io.cairn.consensuspostgres.journal.Client.append;
import static io.cairn.consensuspostgres.journal.Client.createIn;
import static io.cairn.consensuspostgres.journal.Client.failure;
import static io.cairn.consensuspostgres.journal.Client.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.consensuspostgres.journal.Client;
import io.cairn.consensuspostgres.journal.Journal;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A member that is lost during a transaction does not block the others. */
@Tag("soak")
final class StalledSessionIT {
  @AutoClose private static PostgresServer server;

  @AutoClose private final Journals journals = new Journals();
  private final String schema = journals.schema;

  @BeforeAll
  static void startServer() throws Exception {
    server = PostgresServer.start();
    for (String login : List.of("former", "next")) {
      server.execute(
          "CREATE ROLE %1$s LOGIN PASSWORD '%2$s' IN ROLE cairn; ALTER ROLE %1$s SET ROLE cairn"
              .formatted(login, PostgresServer.PASSWORD));
    }
    server.execute("GRANT pg_read_all_stats, pg_signal_backend TO next");
  }

  @ParameterizedTest
  @CsvSource({"cairn, other, cairn", "former, cairn, former", "former, cairn, next"})
  void sessionThatStallsWithTheHeadLockedIsEnded(String login, String application, String waiter)
      throws Exception {
    Client client =
        new Client(journals.open("postgresql://" + waiter + "@" + server.address() + "/store"), 1);
    get(createIn(client.journal));
    try (Connection stalled = server.connectAs(login, application);
        Statement statement = stalled.createStatement()) {
      statement.execute("BEGIN; UPDATE " + schema + ".head SET term = term");

      failure(client.send(append("blocked"))).hasMessageContaining("holds a lock");

      assertThat(client.write("free").index()).isEqualTo(1);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"cairn", "pg_dump"})
  void stalledReaderIsEndedOnlyIfItIsAMember(String application) throws Exception {
    Journal journal = journals.client(server, 1).journal;
    try (Connection stalled = server.connectAs("cairn", application);
        Statement statement = stalled.createStatement()) {
      statement.execute("BEGIN; SELECT FROM " + schema + ".snapshots");

      failure(journal.beginSnapshot(1)).hasMessageContaining("holds a lock");

      if (application.equals("cairn")) {
        get(journal.beginSnapshot(2));
      } else {
        failure(journal.beginSnapshot(2)).hasMessageContaining("holds a lock");
      }
    }
  }

  @Test
  void memberThatIsLostWhileItCreatesTheJournalBlocksNoOther() throws Exception {
    Database database = Journals.database(PostgresServer.url(server.address()), schema, "");
    Schema lost = new Schema(database, new ServerWarnings(database, journals), journals);
    try (Connection stalled = server.connectAs("cairn", "cairn")) {
      assertThatThrownBy(() -> lost.create(withoutCommit(stalled), CLUSTER + 1, 0, 1, 1))
          .hasMessage("cut off");

      assertThat(journals.client(server, 1).write("first").cluster()).isEqualTo(CLUSTER);
    }
  }

  private static Connection withoutCommit(Connection connection) {
    InvocationHandler calls =
        (_, method, arguments) -> {
          if (method.getName().equals("commit")) {
            throw new SQLException("cut off");
          }
          return method.invoke(connection, arguments);
        };
    return (Connection)
        Proxy.newProxyInstance(
            Connection.class.getClassLoader(), new Class<?>[] {Connection.class}, calls);
  }
}
