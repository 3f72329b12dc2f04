// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.consensuspostgres.jdbc.Database;
import io.cairn.consensuspostgres.jdbc.DatabaseUrl;
import io.cairn.consensuspostgres.jdbc.PostgresJournal;
import io.cairn.consensuspostgres.journal.Head;
import io.cairn.consensuspostgres.journal.Journal;
import io.cairn.consensuspostgres.journal.JournalException;
import io.cairn.consensuspostgres.journal.Request;
import io.cairn.consensuspostgres.journal.Response;
import io.cairn.consensuspostgres.journal.Response.Verdict;
import io.cairn.consensuspostgres.journal.StoredSnapshot;
import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.Etcdctl;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.ServerProcess;
import io.cairn.environment.JsonEventLog;
import io.cairn.environment.SystemTime;
import io.cairn.environment.ThreadLanes;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.tls.TlsProvider;
import io.cairn.tls.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.assertj.core.api.AbstractThrowableAssert;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules J1 to J6 on real servers. Each test has its own schema. */
@Concurrent
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class JournalIT {
  private static final long CLUSTER = 7;

  private final ThreadLanes lanes = new ThreadLanes(AssertionError::new);
  private final List<Journal> opened = new ArrayList<>();
  private final PostgresServer server = PostgresServer.start();
  private int schemas;
  private String schema = "";

  JournalIT() throws Exception {}

  @BeforeEach
  void chooseSchema() {
    schema = "store_" + schemas++;
  }

  @AfterEach
  void closeJournals() {
    opened.forEach(Journal::close);
    opened.clear();
  }

  @AfterAll
  void stop() throws IOException {
    lanes.close();
    server.close();
  }

  @Test
  void concurrentAppendsHaveNoGaps() throws Exception {
    List<Client> clients = List.of(client(1), client(2), client(3));

    for (int round = 0; round < 20; round++) {
      var sent = clients.stream().map(client -> client.send(append("x"))).toList();
      sent.forEach(JournalIT::get);
    }

    assertThat(clients.getFirst().read().batches())
        .extracting(Response.Batch::first)
        .isEqualTo(LongStream.rangeClosed(1, 60).boxed().toList());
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
  void lateAppendIsFencedAndCommittedOneHasAReceipt() throws Exception {
    Client client = client(1);
    Request committed = client.request(append("committed"));
    get(client.journal.exchange(committed));
    Request late = client.request(append("late"));

    Response fence = client.read();
    Response refused = get(client.journal.exchange(late));

    assertThat(fence.receipt()).isEqualTo(new Response.Receipt(committed.sequence(), 1, 1));
    assertThat(refused.verdict()).isEqualTo(Verdict.FENCED);
    assertThat(texts(client.read())).containsExactly("committed");
  }

  @Test
  void copyOfADataDirectoryIsFenced() throws Exception {
    var _ = client(1).read();

    assertThat(client(1).read().verdict()).isEqualTo(Verdict.FENCED);
  }

  @Test
  void oneCampaignWinsATerm() throws Exception {
    get(client(1).send(new Request.Append(1, Bytes.utf8("first"), false, 1, 1)));

    Head head =
        get(client(2).send(new Request.Append(1, Bytes.utf8("second"), false, 1, 2))).head();

    assertThat(List.of(head.term(), head.leader(), head.index())).containsExactly(2L, 1L, 1L);
  }

  @Test
  void logIsDroppedOnlyBelowACompleteSnapshot() throws Exception {
    Client client = client(1);
    Journal journal = client.journal;
    long epoch = get(client.send(append("old"))).head().epoch();
    get(journal.rotate());
    get(client.send(append("new")));
    get(journal.beginSnapshot(5));
    get(journal.writeChunk(5, 0, Bytes.utf8("state")));

    get(journal.trim());
    assertThat(texts(client.read())).containsExactly("old", "new");
    failure(journal.completeSnapshot(new StoredSnapshot(5, 1, 2, 5), epoch))
        .hasMessageContaining("aborted");
    failure(journal.completeSnapshot(new StoredSnapshot(5, 1, 1, 5), epoch + 1))
        .hasMessageContaining("aborted");
    get(journal.completeSnapshot(new StoredSnapshot(5, 1, 1, 5), epoch));
    get(journal.trim());

    assertThat(client.read().head().start()).isEqualTo(1);
    assertThat(get(journal.readChunk(5, 0)).toUtf8()).isEqualTo("state");
    assertThat(server.query("SELECT pg_relation_size('" + schema + ".log_0')")).isEqualTo("0");
    client.held = 1;
    assertThat(texts(client.read())).containsExactly("new");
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
  void sessionThatStallsWithTheHeadLockedIsEnded() throws Exception {
    Client client = client(1);
    try (Connection stalled =
            DriverManager.getConnection(
                "jdbc:postgresql://" + server.address() + "/store",
                "cairn",
                PostgresServer.PASSWORD);
        Statement statement = stalled.createStatement()) {
      statement.execute("BEGIN; UPDATE " + schema + ".head SET term = term");

      failure(client.send(append("blocked"))).hasMessageContaining("holds a lock");

      assertThat(get(client.send(append("free"))).head().index()).isEqualTo(1);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"cairn", "pg_dump"})
  void stalledReaderIsEndedOnlyIfItIsAMember(String application) throws Exception {
    Journal journal = client(1).journal;
    String url = "jdbc:postgresql://" + server.address() + "/store?ApplicationName=" + application;
    try (Connection stalled = DriverManager.getConnection(url, "cairn", PostgresServer.PASSWORD);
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
  void mistakesAreExplainedWithoutThePassword() throws Exception {
    String url = PostgresServer.url(server.address());
    Client client = client(1);

    failure(create(open(url, "wrong-password")))
        .hasMessageContaining("password authentication failed")
        .hasMessageNotContaining("wrong-password");
    assertThat(get(client.journal.create(CLUSTER + 1, 0, 1, 1))).isEqualTo(CLUSTER);
    Request.Sender stranger = new Request.Sender(CLUSTER + 1, 2, 1, 1);
    assertThat(
            get(client.journal.exchange(new Request(stranger, 1, 0, 0, 0, 1, append("x"))))
                .verdict())
        .isEqualTo(Verdict.OTHER_CLUSTER);
    assertThat(client.read().head().index()).isZero();

    server.execute(
        "CREATE OR REPLACE FUNCTION "
            + schema
            + ".cairn_schema_version() RETURNS integer LANGUAGE sql AS 'SELECT 2'");
    failure(create(open(url))).hasMessageContaining("start a newer release");

    chooseSchema();
    failure(new Client(open(url), 1).send(null)).hasMessageContaining("no journal in that schema");
    server.execute("CREATE SCHEMA " + schema + " AUTHORIZATION cairn CREATE TABLE orders ()");
    failure(create(open(url))).hasMessageContaining("another application");
  }

  @Test
  void clientCertificateLogsInWithNamedAndWithSystemCas(@TempDir Path folder) throws Exception {
    CertificateAuthority ca = CertificateAuthority.create("test CA", 2);
    Path caFile = folder.resolve("ca.pem");
    Path cert = folder.resolve("cert.pem");
    Path key = folder.resolve("key.pem");
    ca.material().write(caFile, folder.resolve("ca-key.pem"));
    ca.issue("cairn", List.of("127.0.0.1"), CertificateAuthority.Purpose.MEMBER, 2)
        .write(cert, key);
    server.authenticate("hostssl store cairn 127.0.0.1/32 cert");
    server.set("ssl_ca_file", server.writeFile("ca.pem", Files.readString(caFile)).toString());
    server.set("ssl_cert_file", server.writeFile("cert.pem", Files.readString(cert)).toString());
    server.set("ssl_key_file", server.writeFile("key.pem", Files.readString(key)).toString());
    server.set("ssl", "on");
    String url =
        PostgresServer.url(server.address()) + "?sslmode=verify-full&sslrootcert=" + caFile;
    try {
      failure(create(open(url))).hasMessageContaining("certificate");

      assertThat(get(create(open(url + "&sslcert=" + cert + "&sslkey=" + key)))).isEqualTo(CLUSTER);

      String system = PostgresServer.url(server.address()) + "?sslrootcert=system";
      failure(create(open(system))).hasMessageContaining("certification path");
      failure(create(open(system + "&sslcert=" + cert))).hasMessageContaining("must both name");
      try (ServerProcess member =
          ServerProcess.startWithin(
              "export SSL_CERT_FILE='" + caFile + "'",
              folder.resolve("data"),
              "--consensus=postgres",
              "--postgres-schema=system_cas",
              "--postgres-url=" + system + "&sslcert=" + cert + "&sslkey=" + key)) {
        assertThat(new Etcdctl("127.0.0.1:" + member.port()).ok("put", "a", "1")).contains("OK");
      }
    } finally {
      server.authenticate("host store cairn 127.0.0.1/32 scram-sha-256");
      server.set("ssl", "off");
    }
  }

  @Test
  void commitWithoutTheStandbyIsNotConfirmedWhateverTheSessionSays() throws Exception {
    String careless = "?options=-c%20synchronous_commit=off%20-c%20client_min_messages=error";
    Client client = new Client(open(PostgresServer.url(server.address()) + careless), 1);
    get(create(client.journal));
    server.set("synchronous_standby_names", "absent");
    try {
      // The setting takes effect when the checkpointer publishes it, shortly after sessions see the
      // new value.
      CompletableFuture<Response> read =
          Eventually.find("a commit that waits", Duration.ofSeconds(60), () -> cancelWait(client));

      failure(read).hasMessageContaining("canceling wait for synchronous replication");
    } finally {
      server.set("synchronous_standby_names", "");
    }
  }

  private Optional<CompletableFuture<Response>> cancelWait(Client client) throws Exception {
    CompletableFuture<Response> read = client.send(null).toCompletableFuture();
    String cancel =
        "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
    while (!read.isDone()) {
      if (server.query(cancel).equals("t")) {
        return Optional.of(read);
      }
    }
    return Optional.empty();
  }

  @Test
  void failOverThatLosesCommitsIsDetectedAfterTheLogHasGrownAgain() throws Exception {
    Client first = client(1);
    get(first.send(append("replicated")));
    try (PostgresServer standby = server.startStandby(false)) {
      failure(create(open(PostgresServer.url(server.address()))))
          .hasMessageContaining("asynchronous standbys (replica)");
      failure(create(open(PostgresServer.url(standby.address()))))
          .hasMessageContaining("is a standby");
      standby.promote();
      Head lost = get(first.send(append("lost"))).head();
      Client second = new Client(open(PostgresServer.url(standby.address())), 2);
      get(second.send(append("other")));
      get(second.send(append("history")));

      Response ahead =
          get(
              second.journal.exchange(
                  new Request(first.sender, 10, lost.epoch(), 2, 2, 1, append("x"))));
      Response behind =
          get(
              second.journal.exchange(
                  new Request(first.sender, 11, lost.epoch(), 1, 1, 999, null)));

      assertThat(ahead.verdict()).isEqualTo(Verdict.LOST);
      assertThat(texts(behind)).containsExactly("other", "history");
    }
  }

  private Client client(long member) throws Exception {
    Journal journal = open(PostgresServer.url(server.address()));
    get(create(journal));
    return new Client(journal, member);
  }

  private Journal open(String url) {
    return open(url, PostgresServer.PASSWORD);
  }

  private Journal open(String url, String password) {
    Journal journal =
        new PostgresJournal(
            new Database(
                DatabaseUrl.parse(url),
                schema,
                Optional.empty(),
                Optional.of(password),
                false,
                TlsProvider.NONE),
            lanes,
            new SystemTime(),
            new JsonEventLog(List.of(), EventLog.Level.WARN, JsonEventLog.Form.JSON));
    opened.add(journal);
    return journal;
  }

  private static CompletionStage<Long> create(Journal journal) {
    return journal.create(CLUSTER, 0, 1, 1);
  }

  private static Request.Append append(String text) {
    return new Request.Append(1, Bytes.utf8(text), false, 0, 0);
  }

  private static List<String> texts(Response response) {
    return response.batches().stream().map(batch -> batch.data().toUtf8()).toList();
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static AbstractThrowableAssert<?, ?> failure(CompletionStage<?> stage) {
    return assertThatThrownBy(() -> get(stage)).cause().isInstanceOf(JournalException.class);
  }

  /** Simulates one run of a member that has not yet read the journal. */
  private static final class Client {
    private static final AtomicLong RUNS = new AtomicLong();

    final Journal journal;
    final Request.Sender sender;
    long held;
    private long sequence;

    Client(Journal journal, long member) {
      this.journal = journal;
      this.sender = new Request.Sender(CLUSTER, member, 1, RUNS.incrementAndGet());
    }

    Request request(Request.@Nullable Append append) {
      return new Request(sender, ++sequence, 0, 0, held, 1 << 20, append);
    }

    CompletionStage<Response> send(Request.@Nullable Append append) {
      return journal.exchange(request(append));
    }

    Response read() {
      return get(send(null));
    }
  }
}
