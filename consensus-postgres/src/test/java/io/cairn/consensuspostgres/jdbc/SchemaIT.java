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
import io.cairn.consensuspostgres.journal.Response.Verdict;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.postgresql.PGStatement;

/** Migrations of the schema, and dumps that are taken or loaded while members run. */
final class SchemaIT {
  @AutoClose private static PostgresServer server;

  @AutoClose private final Journals journals = new Journals();
  private final String schema = journals.schema;

  @BeforeAll
  static void startServer() throws Exception {
    server = PostgresServer.start();
  }

  @Test
  void firstRevisionIsMigratedUnderAMemberOfItsRelease() throws Exception {
    server.load(PostgresServer.firstRevision(schema));
    server.execute("UPDATE " + schema + ".head SET cluster = " + CLUSTER);
    String data = digest(schema, "snapshots");
    try (Connection older = server.connectAs("cairn", "cairn");
        PreparedStatement exchange =
            older.prepareStatement(
                "SELECT numbers FROM %s.exchange(%d, 1, 1, 1, ?, 0, 0, 0, 0, 1, false, 0, 0, 'old')"
                    .formatted(schema, CLUSTER))) {
      exchange.unwrap(PGStatement.class).setPrepareThreshold(1);
      Long[] before = numbers(exchange, 1);

      Head migrated = journals.client(server, 2).write("new");

      assertThat(migrated)
          .extracting(Head::epoch, Head::index, Head::branch)
          .containsExactly(before[2], before[3] + 1, 0L);
      assertThat(numbers(exchange, 2)).startsWith(0L, CLUSTER, before[2], before[3] + 2);
    }
    assertThat(digest(schema, "snapshots")).isEqualTo(data);
    assertThat(server.query("SELECT " + schema + ".cairn_schema_version()"))
        .as("the only version with which that release starts")
        .isEqualTo("1");
  }

  @Test
  void membersThatMigrateTogetherProduceTheSchemaOfANewJournal() throws Exception {
    var _ = journals.client(server, 1);
    List<String> created = definition();
    server.execute("DROP SCHEMA " + schema + " CASCADE");
    server.load(PostgresServer.firstRevision(schema));
    String asSuperuser = "postgresql://admin@" + server.address() + "/store";
    List<Journal> members = List.of(journals.open(asSuperuser), journals.open(asSuperuser));

    // As in a member, an attempt may time out on a lock and is then repeated.
    PostgresServer.await(
        "the migration",
        () ->
            CompletableFuture.allOf(
                    members.stream()
                        .map(member -> member.findCluster().toCompletableFuture())
                        .toArray(CompletableFuture[]::new))
                .handle((_, error) -> error == null)
                .join());

    assertThat(definition()).isEqualTo(created);
  }

  @Test
  void onlyANewEmptyStoreWarnsOfTheTableOfKine() throws Exception {
    String url = PostgresServer.url(server.address());
    server.execute(
        "CREATE SCHEMA k3s CREATE TABLE kine (id bigint, name text, prev_revision bigint)");
    try {
      var _ =
          journals
              .open(url, "restored", PostgresServer.PASSWORD)
              .create(CLUSTER, 3, 1, 1)
              .toCompletableFuture()
              .join();
      var _ = journals.client(server, 1);
      var _ = journals.client(server, 2);

      assertThat(journals.logged)
          .filteredOn(line -> line.contains("from-kine"))
          .singleElement()
          .asString()
          .contains("k3s.kine", schema);
    } finally {
      server.execute("DROP SCHEMA k3s CASCADE");
    }
  }

  @Test
  void migrationWaitsForADump() throws Exception {
    server.load(PostgresServer.firstRevision(schema));
    Journal journal = connect();
    try (Connection dump = server.connectAs("cairn", "pg_dump");
        Statement statement = dump.createStatement()) {
      statement.execute("BEGIN; LOCK " + schema + ".head IN ACCESS SHARE MODE");

      failure(journal.findCluster()).hasMessageContainingAll("migrated", "pg_dump");

      statement.execute("COMMIT");
    }
    assertThat(get(journal.findCluster())).isPresent();
  }

  @Test
  void renamedCopyOfTheFirstRevisionLeavesTheOriginalAlone() throws Exception {
    String original = schema + "_original";
    String dump =
        PostgresServer.firstRevision(original)
            + "UPDATE %s.head SET cluster = %d;".formatted(original, CLUSTER);
    server.load(dump + "ALTER SCHEMA %s RENAME TO %s;".formatted(original, schema) + dump);
    String before = digest(original, "head");

    Head copied = journals.client(server, 1).write("drill");

    assertThat(copied.branch()).isPositive();
    assertThat(digest(original, "head")).isEqualTo(before);
  }

  @Test
  void runningMemberMigratesADumpOfAnOlderRelease() throws Exception {
    Client client = journals.client(server, 1);
    var _ = client.read();

    server.load(
        "DROP SCHEMA %s CASCADE; %s UPDATE %1$s.head SET cluster = %d;"
            .formatted(schema, PostgresServer.firstRevision(schema), CLUSTER));

    failure(client.send(null));
    assertThat(client.read().verdict()).isEqualTo(Verdict.ACCEPTED);
  }

  @Test
  void membersWaitUntilADumpIsLoadedCompletely() throws Exception {
    Client client = journals.client(server, 1);
    Head before = client.write("kept");
    String dump = server.dump(schema);
    int members = dump.indexOf("COPY " + schema + ".members");
    int lastIndex = dump.lastIndexOf("ALTER INDEX");
    server.execute("DROP SCHEMA " + schema + " CASCADE");

    server.load(dump.substring(0, members));
    failure(client.send(append("on the old connection")));
    failure(client.send(append("on a new connection"))).hasMessageContaining("incomplete");
    server.load(dump.substring(members, lastIndex));
    failure(createIn(connect())).hasMessageContaining("incomplete");
    server.load(dump.substring(lastIndex));

    assertThat(client.readAfter(before).verdict()).isEqualTo(Verdict.ACCEPTED);
    assertThat(texts(client.read())).containsExactly("kept");
  }

  @Test
  void nothingIsTruncatedUnderADumpThatHasNoLocksYet() throws Exception {
    Client client = journals.client(server, 1);
    Head head = client.write("old");
    get(client.journal.rotate());
    client.storeSnapshot(5, head, "in the dump");

    try (Connection _ = server.connectAs("cairn", "pg_dump")) {
      client.storeSnapshot(6, head, "newer");

      failure(client.journal.trim()).hasMessageContaining("pg_dump");
      failure(client.journal.beginSnapshot(7)).hasMessageContaining("pg_dump");
    }
  }

  @Test
  void dumpThatBeganDuringATrimContinuesFromItsSnapshot() throws Exception {
    Client client = journals.client(server, 1);
    Head head = client.write("old");
    get(client.journal.rotate());
    client.storeSnapshot(5, head, "state");

    server.load(
        "DROP SCHEMA "
            + schema
            + " CASCADE;"
            + server.dump(schema, "--exclude-table-data=*.log_0"));

    assertThat(journals.client(server, 2).read().head().start()).isEqualTo(head.index());
  }

  private Journal connect() {
    return journals.open(PostgresServer.url(server.address()));
  }

  private List<String> definition() throws Exception {
    return server.dump(schema, "--schema-only").lines().toList();
  }

  private static String digest(String inSchema, String table) throws SQLException {
    return server.query(
        "SELECT md5(string_agg(t::text, '')) FROM " + inSchema + "." + table + " t");
  }

  private static Long[] numbers(PreparedStatement exchange, long sequence) throws SQLException {
    exchange.setLong(1, sequence);
    try (ResultSet rows = exchange.executeQuery()) {
      rows.next();
      return (Long[]) rows.getArray(1).getArray();
    }
  }
}
