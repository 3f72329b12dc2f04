// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.postgres;

import static io.cairn.consensuspostgres.journal.Client.CLUSTER;
import static io.cairn.consensuspostgres.journal.Client.createIn;
import static io.cairn.consensuspostgres.journal.Client.failure;
import static io.cairn.consensuspostgres.journal.Client.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensuspostgres.jdbc.Journals;
import io.cairn.consensuspostgres.jdbc.PostgresServer;
import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.Etcdctl;
import io.cairn.endtoend.ServerProcess;
import io.cairn.tls.CertificateAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** TLS between a member and PostgreSQL. */
@Concurrent
@Tag("soak")
final class DatabaseTlsIT {
  @AutoClose private final PostgresServer server = PostgresServer.start();
  @AutoClose private final Journals journals = new Journals();

  DatabaseTlsIT() throws Exception {}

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
    failure(createIn(journals.open(url))).hasMessageContaining("certificate");

    assertThat(get(createIn(journals.open(url + "&sslcert=" + cert + "&sslkey=" + key))))
        .isEqualTo(CLUSTER);

    String system = PostgresServer.url(server.address()) + "?sslrootcert=system";
    failure(createIn(journals.open(system))).hasMessageContaining("certification path");
    failure(createIn(journals.open(system + "&sslcert=" + cert)))
        .hasMessageContaining("must both name");
    try (ServerProcess member =
        ServerProcess.startWithin(
            "export SSL_CERT_FILE='" + caFile + "'",
            folder.resolve("data"),
            "--consensus=postgres",
            "--postgres-schema=system_cas",
            "--postgres-url=" + system + "&sslcert=" + cert + "&sslkey=" + key)) {
      assertThat(new Etcdctl("127.0.0.1:" + member.port()).ok("put", "a", "1")).contains("OK");
    }
  }
}
