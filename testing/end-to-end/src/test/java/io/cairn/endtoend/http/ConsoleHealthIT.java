// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.standard.StandardDistribution;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.monitoring.TestCluster;
import io.cairn.harness.TcpRelay;
import io.cairn.spi.plugin.Extension;
import io.cairn.spi.plugin.ExtensionPlugin;
import io.cairn.spi.plugin.HealthCheck;
import io.cairn.spi.plugin.HealthCheck.Problem;
import io.cairn.spi.plugin.HealthCheck.Severity;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.PutRequest;
import io.cairn.tls.CertificateAuthority;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The first page of the console names each problem promptly, with its remedy. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ConsoleHealthIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration PROMPTLY = Duration.ofSeconds(5);
  private static final String HEALTHY = "The cluster is healthy";

  /** Counts the members for which the table shows the latency of writes. */
  private static final String MEASURED =
      "return [...document.querySelectorAll('td[data-heading=\"Writes/s\"]')]"
          + ".filter((cell) => cell.textContent.includes('p99')).length";

  private static final String NEEDS_NO_MAJORITY =
      """
      const real = window.fetch;
      window.fetch = async (url, options) => url !== '/metrics' ? real(url, options) : new Response(
        (await (await real(url, options)).text()).replace(/^(cairn_consensus_needs_majority) 1$/m, '$1 0'));
      """;

  private static final String AN_HOUR_LATER =
      """
      const real = window.fetch;
      window.fetch = async (url, options) => url !== '/metrics' ? real(url, options) : new Response(
        (await (await real(url, options)).text()).replace(/^(cairn_peer_disconnected_seconds.*) .*/gm, '$1 3600'));
      """;

  /** Adds one transaction of two seconds to each scrape. */
  private static final String SLOW_DATABASE =
      """
      const real = window.fetch;
      let count = 0;
      window.fetch = async (url, options) => url !== '/metrics' ? real(url, options) : new Response(
      `${await (await real(url, options)).text()}
      cairn_journal_exchange_duration_seconds_bucket{le="+Inf"} ${++count}
      cairn_journal_exchange_duration_seconds_sum ${2 * count}`);
      """;

  private Browser browser;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    browser = Browser.start(directory);
  }

  @AfterAll
  void stop() throws Exception {
    browser.close();
  }

  @Test
  void membersAreLostOneAfterAnother(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = TestCluster.start(directory)) {
      EmbeddedServer first = cluster.members().getFirst();
      browser.open(first.clientUrl() + "/console/");
      browser.awaitText("All 3 members are running");
      Eventually.holds(
          "the writes of all members are shown",
          TIMEOUT,
          () -> {
            cluster.members().forEach(ConsoleHealthIT::put);
            return browser.run(MEASURED).getAsInt() == 3;
          });
      assertThat(
              browser
                  .run("return document.querySelector('path.series1').getAttribute('d')")
                  .getAsString())
          .as("the chart of writes")
          .startsWith("M");

      browser.select(".health h2");
      cluster.members().get(2).close();
      assertNamed(
          "m2 is down", "one more failure will stop it", "--endpoints '" + first.clientUrl());
      browser.awaitText("down for under a minute");
      assertThat(health()).doesNotContain("member remove");
      browser.select("[data-id=\"m2 is down\"] h2");
      var _ = browser.run(AN_HOUR_LATER);
      browser.awaitText("down for 1 h");
      assertThat(browser.run("return String(getSelection())").getAsString())
          .as("what is still true stays selected")
          .contains("m2 is down");
      assertThat(health()).contains("etcdctl member remove");
      assertThat(browser.text()).contains("2 of 3 up", "Down");

      cluster.members().get(1).close();
      assertNamed("The majority is lost", "m1 and m2 are down", "--force-new-cluster");
      browser.awaitText("linearizable_read: 1 problem");
      browser.emulateScreen(375, 740);
      int width = browser.run("return document.scrollingElement.scrollWidth").getAsInt();
      browser.emulateScreen(1280, 900);
      assertThat(width).isLessThanOrEqualTo(375);

      browser.open(first.clientUrl() + "/console/#keys/load");
      browser.awaitText("its value");
      assertThat(browser.text()).contains("may be out of date", "1 problem");

      browser.click("button", "Edit");
      browser.click("button", "Save");
      browser.awaitText("Not saved: The member has no leader");
      browser.click("button", "Cancel");
      browser.click("a", "Changes");
      browser.awaitText("receives no changes");
      browser.click("a", "Undo");
      browser.awaitIn("main .bad", "The member has no leader");

      // With an engine that needs no majority, the same outage has different remedies.
      browser.click("a", "Cluster");
      var _ = browser.run(NEEDS_NO_MAJORITY);
      browser.awaitText("m1 is down");
      assertThat(health()).contains("no leader").doesNotContain("majority", "--force-new-cluster");

      first.close();
      assertNamed("m0, which serves this console, cannot be queried", "the same console");
    }
  }

  @Test
  @Tag("soak")
  void loginPageNamesTheMembersThatAreDown(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = TestCluster.start(directory)) {
      EmbeddedServer first = cluster.members().getFirst();
      for (AuthRequest request :
          List.of(
              new AuthRequest.UserAdd("root", "", true),
              new AuthRequest.UserGrantRole("root", "root"),
              new AuthRequest.Enable())) {
        var _ = first.store().auth().execute(Caller.LOCAL, request).toCompletableFuture().join();
      }
      cluster.members().get(2).close();
      cluster.members().get(1).close();

      browser.open(first.clientUrl() + "/console/");

      browser.awaitText("It cannot reach m1");
      assertThat(browser.text()).contains("Log in", "It cannot reach m2");
    }
  }

  /** This happens through a port forward. The members refuse the origin of its address. */
  @Test
  @Tag("soak")
  void memberThatOnlyTheBrowserCannotReachIsNotDown(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = TestCluster.start(directory);
        TcpRelay forward =
            new TcpRelay(
                InetAddress.getLoopbackAddress(),
                connection ->
                    connection.forward(
                        new InetSocketAddress(
                            InetAddress.getLoopbackAddress(),
                            follower(cluster).clientUrl().getPort()),
                        Duration.ZERO))) {
      browser.open("http://127.0.0.1:" + forward.port() + "/console/");

      browser.awaitText(HEALTHY);

      assertThat(browser.text())
          .contains("3 of 3 up", "not reachable from this browser", "cannot query the leader")
          .containsPattern("open on m\\d only")
          .containsPattern("Requests per second on m\\d only");
    }
  }

  /** A second server's version is the foreign page, because no security policy restricts it. */
  @Test
  @Tag("soak")
  void pageOfAnotherOriginNeitherReadsNorWrites(@TempDir Path directory) throws Exception {
    try (HttpServer server = HttpServer.start(directory.resolve("store"));
        HttpServer other = HttpServer.start(directory.resolve("page"))) {
      server.putLocally("a", "window.leaked = true");
      browser.open(other.url() + "/version");

      String outcomes =
          browser
              .runWaiting(
                  """
                  const store = '%s';
                  const outcome = (promise) => promise.then(() => 'served', () => 'refused');
                  const opened = (target, event) => new Promise((resolve, reject) => {
                    target.addEventListener(event, resolve);
                    target.addEventListener('error', reject);
                  });
                  const script = Object.assign(document.createElement('script'), {src: store + '/kv/a'});
                  await outcome(fetch(store + '/v3/kv/deleterange', {method: 'POST', mode: 'no-cors', body: '{"key":"YQ=="}'}));
                  return [
                    await outcome(fetch('/version')),
                    await outcome(fetch(store + '/kv/a')),
                    await outcome(fetch(store + '/kv/a', {mode: 'no-cors'})),
                    await outcome(fetch(store + '/kv/a', {method: 'DELETE'})),
                    await outcome(opened(new WebSocket(store.replace('http', 'ws') + '/v3/watch'), 'open')),
                    await outcome(opened(document.body.appendChild(script), 'load')),
                  ].join(' ');
                  """
                      .formatted(server.url()))
              .getAsString();

      assertThat(outcomes).isEqualTo("served" + " refused".repeat(5));
      assertThat(server.get("/kv/a").body()).isEqualTo("window.leaked = true");
    }
  }

  @Test
  @Tag("soak")
  void fullQuotaIsNamedAndItsRemedyWorks(@TempDir Path directory) throws Exception {
    try (HttpServer server = HttpServer.start(directory, "--quota-backend-bytes=1048576")) {
      browser.open(server.console(""));
      browser.awaitText(HEALTHY);

      Eventually.holds(
          "the quota is full",
          TIMEOUT,
          () -> server.put("/kv/large", "x".repeat(100_000)).body().contains("space exceeded"));
      assertNamed(
          "The storage quota is full on default",
          "--quota-backend-bytes",
          "etcdctl compact",
          "is history, and large takes 100%",
          "--auto-compaction-retention");

      String revision = health().replaceAll("(?s).*etcdctl compact --physical (\\d+).*", "$1");
      server.post("/v3/kv/compaction", "{\"revision\":%s,\"physical\":true}".formatted(revision));
      browser.awaitText("There is space again");
      assertThat(health()).doesNotContain("Delete the keys", "etcdctl compact");
      browser.click("button", "Clear the alarm");
      browser.click("button", "Clear");
      browser.awaitText(HEALTHY);
      assertThat(server.put("/kv/after", "x").statusCode()).isEqualTo(204);
    }
  }

  @Test
  @Tag("soak")
  void refusedPrefixIsNamedAsText(@TempDir Path directory) throws Exception {
    try (HttpServer server =
        HttpServer.start(
            directory,
            "--backend=rocksdb",
            "--quota-backend-bytes=400000",
            "--max-request-bytes=10000")) {
      browser.open(server.console(""));
      browser.awaitText(HEALTHY);

      AtomicInteger keys = new AtomicInteger();
      Random random = new Random(1);
      Eventually.holds(
          "the prefix is refused",
          TIMEOUT,
          () ->
              server
                  .put(
                      "/kv/%3Cb%3E%22queue/" + keys.incrementAndGet(),
                      new String(random.ints(9000, '!', '~').toArray(), 0, 9000))
                  .body()
                  .contains("space exceeded"));

      assertNamed(
          "The storage quota has refused puts below the largest prefixes",
          "Smaller prefixes go on");
      assertThat(server.put("/kv/app/leader", "x").statusCode()).isEqualTo(204);
    }
  }

  @Test
  @Tag("soak")
  void fenceOfAMigrationIsNotTakenForCorruption(@TempDir Path directory) throws Exception {
    try (HttpServer server = HttpServer.start(directory)) {
      server.post(
          "/v3/maintenance/alarm",
          "{\"action\":\"ACTIVATE\",\"alarm\":\"CORRUPT\",\"memberID\":\"%d\"}"
              .formatted(0x7654_3210_fe0c_ffffL));

      browser.open(server.console(""));

      browser.awaitText("A migration has blocked writes");
      assertThat(health()).doesNotContain("Clear the alarm", "Remove the member");
    }
  }

  @Test
  @Tag("soak")
  void archiveIsShownAndItsFailureIsNamed(@TempDir Path directory) throws Exception {
    Path archive = Files.createDirectory(directory.resolve("archive"));
    try (HttpServer server =
        HttpServer.start(directory.resolve("data"), "--archive-url=" + archive)) {
      var _ = server.put("/kv/archived", "x");
      browser.open(server.console(""));
      browser.awaitText("restores up to revision 2, under a second behind; never verified");

      Files.move(archive, directory.resolve("unmounted"));
      var _ = server.put("/kv/not-archived", "x");

      assertNamed("The leader cannot update the archive.", "the leader's log");
      assertThat(browser.text()).contains("restores up to revision 2");
    }
  }

  @Test
  @Tag("soak")
  void certificateThatIsAboutToExpireIsNamed(@TempDir Path directory) throws Exception {
    Path certificate = directory.resolve("peer.crt");
    Path key = directory.resolve("peer.key");
    CertificateAuthority.create("test", 30)
        .issue("peer", List.of("127.0.0.1"), CertificateAuthority.Purpose.MEMBER, 4)
        .write(certificate, key);
    try (HttpServer server =
        HttpServer.start(
            directory,
            "--listen-peer-urls=https://127.0.0.1:0",
            "--peer-cert-file=" + certificate,
            "--peer-key-file=" + key)) {
      browser.open(server.console(""));

      assertNamed("A certificate of default expires in 3 days", "--peer-cert-file");
    }
  }

  @Test
  @Tag("soak")
  void problemsOfPluginsAreNamedAndOnlyAFailureEndsReadiness(@TempDir Path directory)
      throws Exception {
    Volume volume = new Volume();
    try (HttpServer server = HttpServer.start(new StandardDistribution().with(volume), directory)) {
      browser.open(server.console(""));
      browser.awaitText("volume: ok");
      assertThat(browser.text()).doesNotContain("watches the volume");
      browser.click("summary", "Plugins");
      assertThat(browser.text()).contains(HEALTHY, "watches the volume", "memory", "raft");

      var _ = browser.run(SLOW_DATABASE);
      volume.problems = List.of(new Problem(Severity.WARNING, "It is almost full.", "Enlarge it."));
      assertNamed("volume on default: It is almost full.", "Enlarge it.");
      assertThat(server.get("/readyz?verbose").body()).contains("[+]volume ok");

      volume.problems = List.of(new Problem(Severity.FAILURE, "It is gone.", "Mount it."));
      assertNamed("volume on default: It is gone.", "Mount it.");
      assertThat(server.get("/readyz").body()).contains("[-]volume failed: It is gone. Mount it.");
      assertThat(server.get("/readyz/volume").statusCode()).isEqualTo(503);
      assertThat(server.get("/readyz?exclude=volume").statusCode()).isEqualTo(200);
      assertThat(server.get("/livez").statusCode()).isEqualTo(200);

      browser.awaitText("The database of default is slow");
      assertThat(health()).contains("PostgreSQL takes 2").doesNotContain("--wal-dir");
    }
  }

  /** A plugin that reports the problems that the test sets. */
  private static final class Volume implements ExtensionPlugin, Extension, HealthCheck {
    private volatile List<Problem> problems = List.of();

    @Override
    public PluginDescriptor descriptor() {
      return PluginDescriptor.of(
          "volume",
          PluginDescriptor.Kind.EXTENSION,
          PluginDescriptor.SPI_VERSION,
          "watches the volume");
    }

    @Override
    public Optional<Extension> create(PluginContext context) {
      return Optional.of(this);
    }

    @Override
    public List<Problem> problems() {
      return problems;
    }
  }

  private void assertNamed(String problem, String... remedy) throws Exception {
    long began = System.nanoTime();
    String shown =
        Eventually.find(
            problem, TIMEOUT, () -> Optional.of(health()).filter(text -> text.contains(problem)));

    assertThat(Duration.ofNanos(System.nanoTime() - began)).as(problem).isLessThan(PROMPTLY);
    assertThat(shown).contains(remedy).doesNotContain(HEALTHY);
  }

  private String health() throws Exception {
    return browser.run("return document.querySelector('.health')?.innerText ?? ''").getAsString();
  }

  private static EmbeddedServer follower(TestCluster cluster) throws IOException {
    try (InputStream page =
        cluster.members().getFirst().clientUrl().resolve("/metrics").toURL().openStream()) {
      boolean firstLeads =
          new String(page.readAllBytes(), UTF_8).contains("\netcd_server_is_leader 1");
      return cluster.members().get(firstLeads ? 1 : 0);
    }
  }

  private static void put(EmbeddedServer member) {
    var put = PutRequest.of(Bytes.utf8("load"), Bytes.utf8("its value"));
    member.store().kv().put(Caller.LOCAL, put).toCompletableFuture().join();
  }
}
