// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.consensuspostgres.jdbc.Database;
import io.cairn.consensuspostgres.jdbc.DatabaseUrl;
import io.cairn.consensuspostgres.jdbc.PostgresJournal;
import io.cairn.consensuspostgres.jdbc.PostgresServer;
import io.cairn.consensuspostgres.journal.Journal;
import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.ServerProcess;
import io.cairn.endtoend.ServerProcess.Ended;
import io.cairn.environment.JsonEventLog;
import io.cairn.environment.SystemTime;
import io.cairn.environment.ThreadLanes;
import io.cairn.server.config.Configuration;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.tls.TlsProvider;
import io.cairn.tls.CertificateAuthority;
import io.cairn.tls.PemTlsPlugin;
import io.cairn.tls.PemTlsProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Gives the same parameters, variables and files to psql and to a journal, which must agree. */
@Concurrent
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("soak")
final class ConnectionIT {
  private final ThreadLanes lanes = new ThreadLanes(AssertionError::new);
  private final EventLog log =
      new JsonEventLog(List.of(), EventLog.Level.WARN, JsonEventLog.Form.JSON);
  private final TlsProvider tls =
      new PemTlsProvider(PemTlsPlugin.resolve(Configuration.read(List.of(), Map.of())), lanes, log);
  private final PostgresServer server = PostgresServer.start();
  private Path folder = Path.of("");

  ConnectionIT() throws Exception {}

  /** With TLS the role logs in by its certificate, and without TLS by its password. */
  @BeforeAll
  void createFiles(@TempDir Path directory) throws Exception {
    folder = directory;
    CertificateAuthority ca = CertificateAuthority.create("test CA", 2);
    ca.material().write(folder.resolve("ca.crt"), folder.resolve("ca.key"));
    ca.issue("db", List.of("127.0.0.1", "db.test", "::1"), CertificateAuthority.Purpose.MEMBER, 2)
        .write(folder.resolve("db.crt"), folder.resolve("db.key"));
    CertificateAuthority.create("other CA", 2)
        .material()
        .write(folder.resolve("other.crt"), folder.resolve("other.key"));
    String script =
        """
        umask 077
        openssl req -newkey rsa:2048 -nodes -keyout pkcs8.key -subj /CN=cairn -out request
        openssl x509 -req -in request -CA ca.crt -CAkey ca.key -out cairn.crt
        openssl rsa -in pkcs8.key -traditional -out pkcs1.key
        openssl rsa -in pkcs8.key -traditional -aes128 -passout pass:open -out locked1.key
        openssl pkcs8 -topk8 -in pkcs8.key -passout pass:open -out locked8.key
        openssl pkcs8 -topk8 -in pkcs8.key -nocrypt -outform DER -out key.der
        openssl pkcs12 -export -in cairn.crt -inkey pkcs8.key -name user -passout pass:open -out key.p12
        install -m 644 pkcs8.key public.key
        printf '[c]\\ndatabase=index\\ndefault_md=sha256\\n' >ca.conf && touch index
        ca='openssl ca -config ca.conf -name c -cert ca.crt -keyfile ca.key'
        $ca -gencrl -crldays 1 -out empty.crl
        $ca -revoke db.crt
        $ca -gencrl -crldays 1 -out revoked.crl
        install -D cairn.crt .postgresql/postgresql.crt
        cp pkcs8.key .postgresql/postgresql.key
        install -D other.crt wary/.postgresql/root.crt
        printf '*:*:other:*:wrong\\n127.0.0.1:*:store:cairn:%s\\n' "$PASSWORD" >wary/.pgpass
        printf '[strict]\\nssl_min_protocol_version=TLSv1.3\\nsslmode=require\\n' >.pg_service.conf
        """;
    Ended ended =
        ServerProcess.run(
            folder, Map.of("PASSWORD", PostgresServer.PASSWORD), List.of("sh", "-ec", script));
    assertThat(ended.exitCode()).as("%s", ended.lines()).isZero();
    server.authenticate(
        "hostssl store cairn 127.0.0.1/32 cert\nhostnossl store cairn 127.0.0.1/32 scram-sha-256");
    install("ssl_ca_file", "ca.crt");
    install("ssl_cert_file", "db.crt");
    install("ssl_key_file", "db.key");
    server.set("ssl_max_protocol_version", "TLSv1.2");
    server.set("ssl", "on");
  }

  @AfterAll
  void stop() throws IOException {
    lanes.close();
    server.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          sslmode=require sslsni=0 sslcompression=0    | PGAPPNAME=store           |
          sslrootcert=~/ca.crt                         | PGSSLMODE=verify-full     |
          dbname=store                                 | PGSSLMODE=verify-full     | root.crt
          sslmode=require                              | PGSSLROOTCERT=~/other.crt | PKIX
          sslmode=require                              | HOME=~/wary               | PKIX
          host=db.test sslrootcert=~/ca.crt            | PGSSLMODE=verify-full     |
          host=::1     sslrootcert=~/ca.crt            | PGSSLMODE=verify-full     |
          host=no.test sslrootcert=~/ca.crt            | PGSSLMODE=verify-full     | could not be verified
          sslmode=verify-ca sslrootcert=~/ca.crt       | PGSSLCRL=~/empty.crl      |
          sslmode=verify-ca sslrootcert=~/ca.crt       | PGSSLCRL=~/revoked.crl    | revoked
          dbname=store                                 | PGSERVICE=strict          | protocol_version
          ssl_min_protocol_version=TLSv1.2             | PGSERVICE=strict          |
          sslmode=require                              | PGCHANNELBINDING=require  | binding
          sslmode=require                              | PGSSLKEY=~/pkcs1.key      |
          sslmode=require                              | PGSSLKEY=~/key.der        |
          sslmode=require                              | PGSSLKEY=~/public.key     | permissions
          sslmode=require sslpassword=open             | PGSSLKEY=~/locked1.key    |
          sslmode=require sslpassword=open             | PGSSLKEY=~/locked8.key    |
          sslmode=require sslpassword=shut             | PGSSLKEY=~/locked8.key    | sslpassword
          sslmode=disable                              | HOME=~/wary               |
          passfile=~/wary/.pgpass                      | PGSSLMODE=disable         |
          dbname=store                                 | PGSSLMODE=disable         | password
          """)
  void journalConnectsWherePsqlDoes(String parameters, String variable, @Nullable String cause)
      throws Exception {
    Map<String, String> environment = environment();
    String[] pair = expand(variable).split("=", 2);
    environment.put(pair[0], pair[1]);

    Ended psql =
        ServerProcess.run(
            folder,
            environment,
            List.of("psql", "-wX", "-c", "SELECT 1", "-d", expand(parameters)));

    assertThat(psql.exitCode() == 0).as("%s", psql.lines()).isEqualTo(cause == null);
    if (cause == null) {
      connect(parameters, environment, tls);
    } else {
      assertThatThrownBy(() -> connect(parameters, environment, tls)).hasMessageContaining(cause);
    }
  }

  @Test
  void keysOfTheDriverNeedNoTlsPlugin() {
    connect("sslmode=require", environment(), TlsProvider.NONE);
    connect("sslmode=require sslkey=~/key.p12 sslpassword=open", environment(), TlsProvider.NONE);

    assertThatThrownBy(() -> connect("sslkey=~/pkcs1.key", environment(), TlsProvider.NONE))
        .hasMessageContaining("PKCS #8");
  }

  @ParameterizedTest
  @ValueSource(strings = {"sslkey=~/locked1.key", "sslkey=~/locked8.key"})
  void encryptedKeyAsksForItsPassword(String parameters) {
    assertThatThrownBy(() -> connect(parameters, environment(), tls))
        .hasMessageContaining("sslpassword");
  }

  @Test
  void memberReadsItsEnvironmentAndTriesEveryAddress() throws Exception {
    Files.writeString(folder.resolve("hosts"), "127.0.0.2 db.test\n127.0.0.1 db.test localhost\n");

    try (ServerProcess _ =
        ServerProcess.startWithin(
            expand(
                "export HOME=~ PGUSER=cairn PGAPPNAME=named PGSSLKEY=~/pkcs1.key"
                    + " CAIRN_JAVA_OPTIONS=-Djdk.net.hosts.file=~/hosts"),
            folder.resolve("data"),
            "--consensus=postgres",
            "--postgres-schema=member",
            "--postgres-url=host=db.test dbname=store port=" + port())) {
      assertThat(
              server.query("SELECT usename FROM pg_stat_activity WHERE application_name = 'named'"))
          .isEqualTo("cairn");
    }
  }

  private void connect(String parameters, Map<String, String> environment, TlsProvider provider) {
    DatabaseUrl url = DatabaseUrl.parse(expand(parameters), environment);
    Database database =
        new Database(url, "cairn", Optional.empty(), Optional.empty(), false, provider);
    try (Journal journal = new PostgresJournal(database, lanes, new SystemTime(), log)) {
      assertThat(journal.create(7, 0, 1, 1).toCompletableFuture().join()).isEqualTo(7);
    }
  }

  private Map<String, String> environment() {
    return new HashMap<>(
        Map.of(
            "HOME",
            folder.toString(),
            "PGHOST",
            "127.0.0.1",
            "PGHOSTADDR",
            "127.0.0.1",
            "PGPORT",
            port(),
            "PGUSER",
            "cairn",
            "PGDATABASE",
            "store"));
  }

  private String port() {
    return server.address().replaceFirst(".*:", "");
  }

  private String expand(String text) {
    return text.replace("~", folder.toString());
  }

  private void install(String setting, String file) throws Exception {
    server.set(setting, server.writeFile(file, Files.readString(folder.resolve(file))).toString());
  }
}
