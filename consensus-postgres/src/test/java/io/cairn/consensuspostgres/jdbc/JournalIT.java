// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.jdbc;

import static io.cairn.consensuspostgres.journal.Client.CLUSTER;
import static io.cairn.consensuspostgres.journal.Client.append;
import static io.cairn.consensuspostgres.journal.Client.createIn;
import static io.cairn.consensuspostgres.journal.Client.failure;
import static io.cairn.consensuspostgres.journal.Client.get;
import static io.cairn.consensuspostgres.journal.Client.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensuspostgres.journal.Client;
import io.cairn.consensuspostgres.journal.Head;
import io.cairn.consensuspostgres.journal.Journal;
import io.cairn.consensuspostgres.journal.JournalContract;
import io.cairn.consensuspostgres.journal.Request;
import io.cairn.consensuspostgres.journal.Response;
import io.cairn.consensuspostgres.journal.Response.Verdict;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The journal on real servers. Each test has its own schema. */
final class JournalIT extends JournalContract {
  @AutoClose private static PostgresServer server;

  @AutoClose private final Journals journals = new Journals();
  private final String schema = journals.schema;

  @BeforeAll
  static void startServer() throws Exception {
    server = PostgresServer.start();
  }

  @Override
  protected Journal connect() {
    return open(PostgresServer.url(server.address()));
  }

  /** Loads a dump alongside the original, by renaming both. */
  @Override
  protected Journal connectToCopy() throws Exception {
    server.load(
        """
        ALTER SCHEMA %1$s RENAME TO %1$s_aside;
        %2$s
        ALTER SCHEMA %1$s RENAME TO %1$s_copy;
        ALTER SCHEMA %1$s_aside RENAME TO %1$s;
        """
            .formatted(schema, server.dump(schema)));
    return journals.open(
        PostgresServer.url(server.address()), schema + "_copy", PostgresServer.PASSWORD);
  }

  /** A direct connection prepares its statements. The pooler would mix up two such clients. */
  @Test
  void largeBatchesAreStoredCompressedAndReadWithOrWithoutAPooler() throws Exception {
    String pooler = PostgresServer.url(server.startPooler());
    List<Client> clients =
        List.of(client(1), new Client(open(pooler), 2), new Client(open(pooler), 3));
    String batch = "value ".repeat(10_000);

    clients.forEach(client -> get(client.send(append(batch))));

    for (Client client : clients) {
      assertThat(texts(client.read())).containsExactly(batch, batch, batch);
    }
    assertThat(server.query("SELECT max(pg_column_size(data)) FROM " + schema + ".log"))
        .asInt()
        .isLessThan(batch.length() / 10);
  }

  @Test
  void trimmingFreesTheFilesOfTheLog() throws Exception {
    Client client = client(1);
    Head head = client.write("old");
    get(client.journal.rotate());
    client.storeSnapshot(5, head, "state");

    get(client.journal.trim());

    assertThat(server.query("SELECT pg_relation_size('" + schema + ".log_0')")).isEqualTo("0");
  }

  @Test
  void exchangeReadsFewPagesAgainAfterALongTransaction() throws Exception {
    get(client(1).send(append("first")));
    server.execute(
        """
        DO $$ BEGIN FOR i IN 1..2500 LOOP
          UPDATE %1$s.head SET term = term; UPDATE %1$s.members SET held = held;
        END LOOP; END $$
        """
            .formatted(schema));
    server.execute("VACUUM %1$s.head, %1$s.members".formatted(schema));

    try (Connection connection = server.connect("store");
        Statement statement = connection.createStatement()) {
      connection.setAutoCommit(false);
      statement.execute(
          "SELECT %s.exchange(%d, 1, 2, 1, 1, 0, 0, 1, 1, 1, false, 0, 0, 'x')"
              .formatted(schema, CLUSTER));
      for (String table : List.of(schema + ".head", schema + ".members")) {
        try (ResultSet pages =
            statement.executeQuery(
                "SELECT pg_relation_size('%1$s') / 8192, pg_stat_get_xact_blocks_fetched('%1$s'::regclass)"
                    .formatted(table))) {
          assertThat(pages.next()).isTrue();
          assertThat(pages.getLong(1)).as("pages of %s", table).isGreaterThan(30);
          assertThat(pages.getLong(2)).as("pages read from %s", table).isBetween(1L, 15L);
        }
      }
    }
  }

  @Test
  void copyOfTheDirectoryOfARunningMemberIsFenced() {
    Client original = client(1);
    Journal other = client(2).journal;
    var _ = original.read();

    CompletableFuture<Response> copy = new Client(other, 1, 2).send(null).toCompletableFuture();
    while (!copy.isDone()) {
      assertThat(original.read().verdict()).isEqualTo(Verdict.ACCEPTED);
    }

    assertThat(get(copy).verdict()).isEqualTo(Verdict.FENCED);
  }

  @Test
  void restartOfTheServerKeepsTheBranch() throws Exception {
    Head before = client(1).write("old");

    server.crash();
    server.restart();

    Head after = client(2).start(null, null).head();
    assertThat(after.epoch()).isNotEqualTo(before.epoch());
    assertThat(after.branch()).isEqualTo(before.branch());
    assertThat(after.isInDoubt()).isFalse();
  }

  @Test
  void otherAddressIsInDoubtOnlyAfterCrashRecovery() throws Exception {
    String move =
        "UPDATE %s.head SET server_start = '2020-01-01', site = '1' || site"
            .formatted(journals.schema);
    var _ = client(1).write("old");

    server.execute(move);
    assertThat(client(2).findsDoubt()).isFalse();

    server.execute(move);
    server.crash();
    server.restart();
    assertThat(client(3).findsDoubt()).isTrue();
  }

  @Test
  void memberThatHadStoppedBeforeTheDumpCannotVouch() throws Exception {
    Head seen = client(1).write("shared");
    var _ = client(2).read();
    server.execute(
        "UPDATE %s.members SET seen_at = seen_at - interval '1 minute' WHERE id = 1"
            .formatted(journals.schema));

    assertThat(new Client(connectToCopy(), 1, 2).start(seen, null).head().isInDoubt()).isTrue();
  }

  @Test
  void databaseFromATemplateHasItsOwnEpochAndBranch() throws Exception {
    Client original = client(1);
    Head before = original.write("shared");
    original.journal.close();

    server.execute("postgres", "CREATE DATABASE store_copy TEMPLATE store");

    Head copied = new Client(open(PostgresServer.url(server.address()) + "_copy"), 2).read().head();
    assertThat(copied.epoch()).isNotEqualTo(before.epoch());
    assertThat(copied.branch()).isNotEqualTo(before.branch());
  }

  /** PostgreSQL warns in every transaction when transaction IDs are about to wrap around. */
  @Test
  void unrelatedWarningIsLoggedOnceAndFailsNoCommit() throws Exception {
    Client client = client(1);
    server.execute(
        """
        CREATE FUNCTION %1$s.warn() RETURNS trigger LANGUAGE plpgsql AS
          $$ BEGIN RAISE WARNING 'vacuum soon: %%', txid_current(); RETURN NEW; END $$;
        CREATE TRIGGER warn BEFORE UPDATE ON %1$s.members FOR EACH ROW EXECUTE FUNCTION %1$s.warn()
        """
            .formatted(schema));

    var _ = client.write("one");

    assertThat(client.write("two").index()).isEqualTo(2);
    assertThat(journals.logged).singleElement().asString().contains("vacuum soon");
  }

  @Test
  void mistakesAreExplainedWithoutThePassword() throws Exception {
    String url = PostgresServer.url(server.address());
    var _ = client(1);

    failure(createIn(journals.open(url, schema, "wrong-password")))
        .hasMessageContaining("password authentication failed")
        .hasMessageNotContaining("wrong-password");

    server.execute(
        "CREATE OR REPLACE FUNCTION "
            + schema
            + ".cairn_schema_version() RETURNS integer LANGUAGE sql AS 'SELECT 2'");
    failure(createIn(open(url))).hasMessageContaining("start a newer release");

    server.execute("DROP SCHEMA " + schema + " CASCADE");
    failure(new Client(open(url), 1).send(null)).hasMessageContaining("no journal in that schema");
    server.execute("CREATE SCHEMA " + schema + " AUTHORIZATION cairn CREATE TABLE orders ()");
    failure(createIn(open(url))).hasMessageContaining("another application");
  }

  @Test
  void commitWithoutTheStandbyIsNotConfirmedWhateverTheSessionSays() throws Exception {
    String careless = "?options=-c%20synchronous_commit=off%20-c%20client_min_messages=error";
    Client client = new Client(open(PostgresServer.url(server.address()) + careless), 1);
    get(createIn(client.journal));
    server.set("synchronous_standby_names", "absent");
    try {
      // The setting takes effect when the checkpointer publishes it, shortly after sessions see the
      // new value.
      PostgresServer.await("a commit that waits", () -> failsWhenItsWaitIsCancelled(client));
    } finally {
      server.set("synchronous_standby_names", "");
    }
  }

  private boolean failsWhenItsWaitIsCancelled(Client client) throws Exception {
    CompletableFuture<Response> read = client.send(null).toCompletableFuture();
    String cancel =
        "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
    while (!read.isDone()) {
      if (server.query(cancel).equals("t")) {
        failure(read).hasMessageContaining("canceling wait for synchronous replication");
        return true;
      }
    }
    return false;
  }

  @Test
  void failOverThatLosesCommitsIsDetectedAfterTheLogHasGrownAgain() throws Exception {
    Client first = client(1);
    get(first.send(append("replicated")));
    try (PostgresServer standby = server.startStandby(false)) {
      failure(
              createIn(
                  journals.open(
                      PostgresServer.url(server.address()), "unborn", PostgresServer.PASSWORD)))
          .hasMessageContainingAll("(replica)", "--postgres-allow-async-standbys");
      failure(createIn(open(PostgresServer.url(standby.address()))))
          .hasMessageContaining("is a standby");
      standby.promote();
      Head lost = get(first.send(append("lost"))).head();
      Client second = new Client(open(PostgresServer.url(standby.address())), 2);
      get(second.send(append("other")));
      get(second.send(append("history")));

      Response ahead =
          get(
              second.journal.exchange(
                  new Request(first.sender, 10, lost.epoch(), 2, 2, 1, append("x"), false)));
      Response behind =
          get(
              second.journal.exchange(
                  new Request(first.sender, 11, lost.epoch(), 1, 1, 999, null, false)));

      assertThat(behind.head().branch()).as("the branch of a clone").isNotEqualTo(lost.branch());
      assertThat(ahead.verdict()).isEqualTo(Verdict.LOST);
      assertThat(texts(behind)).containsExactly("other", "history");
    }
  }

  private Journal open(String url) {
    return journals.open(url);
  }
}
