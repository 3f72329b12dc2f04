// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.client.CairnClient;
import io.cairn.consensuspostgres.jdbc.PostgresServer;
import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.ServerProcess;
import io.cairn.harness.TcpRelay;
import io.cairn.spi.store.AuthRequest;
import io.cairn.tls.CertificateAuthority;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The console does its main jobs wherever a member runs, and however the browser reaches it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Concurrent
@Tag("soak")
final class ConsoleSetupsIT {
  /** Does what the manual tells a user to do in the browser's settings. */
  private static final String IMPORT =
      """
      openssl pkcs12 -export -in root.crt -inkey root.key -passout pass:open -out root.p12
      mkdir -p .pki/nssdb
      certutil -d sql:.pki/nssdb -N --empty-password
      certutil -d sql:.pki/nssdb -A -n ca -t C,, -i ca.crt
      pk12util -d sql:.pki/nssdb -i root.p12 -W open
      """;

  private Path home;
  private Browser browser;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    home = directory;
    CertificateAuthority ca = CertificateAuthority.create("test CA", 400);
    ca.material().write(home.resolve("ca.crt"), home.resolve("ca.key"));
    ca.issue("member", List.of("127.0.0.1"), CertificateAuthority.Purpose.MEMBER, 300)
        .write(home.resolve("member.crt"), home.resolve("member.key"));
    ca.issue("root", List.of(), CertificateAuthority.Purpose.CLIENT, 300)
        .write(home.resolve("root.crt"), home.resolve("root.key"));
    ServerProcess.run(home, Map.of(), List.of("sh", "-ec", IMPORT)).ok();
    browser = Browser.start(home);
  }

  @AfterAll
  void stop() throws Exception {
    browser.close();
  }

  @Test
  void underMutualTlsWithALogin(@TempDir Path directory) throws Exception {
    try (HttpServer server =
        HttpServer.start(
            directory,
            "--bcrypt-cost=4",
            "--listen-client-urls=https://127.0.0.1:0",
            "--cert-file=" + home.resolve("member.crt"),
            "--key-file=" + home.resolve("member.key"),
            "--trusted-ca-file=" + home.resolve("ca.crt"),
            "--client-cert-auth")) {
      server.administer(new AuthRequest.UserAdd("root", HttpServer.PASSWORD, false));
      server.administer(new AuthRequest.UserGrantRole("root", "root"));
      server.administer(new AuthRequest.Enable());

      browser.open(server.console(""));
      browser.logIn("root");

      doMainJobs(browser, server);
    }
  }

  @Test
  void throughAPortForward(@TempDir Path directory) throws Exception {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (HttpServer server = HttpServer.start(directory);
        TcpRelay forward =
            new TcpRelay(
                loopback,
                connection ->
                    connection.forward(
                        new InetSocketAddress(loopback, URI.create(server.url()).getPort()),
                        Duration.ZERO))) {
      browser.open("http://localhost:" + forward.port() + "/console/");

      doMainJobs(browser, server);
    }
  }

  @Test
  void onPostgres(@TempDir Path directory) throws Exception {
    try (PostgresServer database = PostgresServer.start();
        HttpServer server =
            HttpServer.start(
                directory,
                "--consensus=postgres",
                "--postgres-url=" + PostgresServer.url(database.address()),
                "--postgres-password-file=" + database.passwordFile())) {
      browser.open(server.console(""));

      doMainJobs(browser, server);
    }
  }

  @Test
  void inFirefox(@TempDir Path directory) throws Exception {
    try (HttpServer server = HttpServer.start(directory, "--bcrypt-cost=4");
        Browser firefox = Browser.startFirefox(directory)) {
      server.addUser("root");
      server.administer(new AuthRequest.Enable());

      firefox.open(server.console(""));
      firefox.logIn("root");

      doMainJobs(firefox, server);
    }
  }

  private static void doMainJobs(Browser browser, HttpServer server) throws Exception {
    browser.awaitText("1 of 1 up");

    browser.click("a", "Changes");
    browser.awaitText("Waiting for changes");
    server.putLocally("watched", "seen live");
    browser.awaitText("seen live");

    browser.click("a", "Keys");
    browser.click("button", "New key");
    browser.type("key", "typed");
    browser.type("value", "in the browser");
    browser.type("ttl", "1h");
    browser.click("button", "Save");
    browser.awaitText("unless renewed");
    browser.click("button", "Delete");
    browser.click("dialog//button", "Delete");
    browser.awaitText("Deleted typed.");

    browser.click("a", "Undo");
    browser.click("button", "Restore these");
    browser.click("button", "Write 1 key");
    browser.awaitText("Deleted keys restored: 1");
    try (CairnClient store = CairnClient.of(server.store())) {
      assertThat(store.get("typed").orElseThrow().value()).isEqualTo("in the browser");
    }

    browser.click("a", "Leases");
    browser.awaitIn("tbody", "1 htyped");
    browser.click("a", "Access");
    browser.awaitText("Authentication is");
    browser.click("a", "Load");
    browser.awaitText("No watcher lags.");
    browser.open("about:blank");
  }
}
