// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.consensuspostgres.jdbc.PostgresServer;
import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.Etcdctl;
import io.cairn.endtoend.ServerProcess;
import io.cairn.endtoend.cluster.PreviousRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Installs the chart into a real API server, and runs the pods of the release as processes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Concurrent
final class HelmChartIT {
  private static final String NAMESPACE = "/api/v1/namespaces/default/";
  private static final String SHOP = "--user=shop:first";

  private Helm helm;
  private ApiServer api;

  @BeforeAll
  void startApiServer(@TempDir Path home) throws Exception {
    helm = new Helm(home);
    api = new ApiServer(home);
    api.start();
    api.define("cert-manager.io", "Issuer");
    api.define("cert-manager.io", "Certificate");
    api.define("monitoring.coreos.com", "PodMonitor");
    api.define("monitoring.coreos.com", "PrometheusRule");
  }

  @AfterAll
  void stopApiServer() {
    api.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "raft", "postgres", "operators", "issuer"})
  void variantPassesLintAndIsAccepted(String variant) throws Exception {
    helm.run("lint", "--strict", Helm.CHART, Helm.values(variant));

    assertThat(install(variant, Helm.values(variant)).keys())
        .contains("StatefulSet/" + variant + "-cairn");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          replica=3                                                | replica
          consensus=postgres                                       | postgres.url
          consensus=postgres,postgres.url=postgresql://u:p@db/d    | postgres.passwordSecret
          persistence.enabled=false                                | persistence.enabled
          tls.clientCertAuth=false                                 | auth.users
          tls.secret.name=mine                                     | tls.source
          archive.keySecret=key                                    | archive.url
          auth.users.shop.no-password=true                         | root
          auth.users.root.password-file=root                       | auth.passwordSecret
          resources.limits.memory=256Mi                            | 384Mi
          resources.limits.memory=1Gi                              | resources.requests.memory
          memoryBudget=2G                                          | memoryBudget
          memoryBudget=1G,extraArgs={--memory-budget=1G}           | ETCD_MEMORY_BUDGET
          extraArgs={--force-new-cluster}                          | helm-recovery.md
          image.repository=cairn@sha256:00                         | image.digest
          service.nodePort=32379                                   | service.type
          restore.revision=7                                       | restore.from
          restore.from=archive                                     | archive.url
          restore.from=file,restore.path=a.db                      | restore.claim
          restore.raiseRevisionBy=9                                | restore.raiseRevisionBy
          """)
  void wrongValuesAreRefused(String values, String named) {
    assertThatThrownBy(() -> helm.run("template", Helm.CHART, "--set=" + values))
        .hasMessageContaining(named);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {}                                                            | --auto-compaction-retention=1h
          tls: {source: cert-manager}                                   | --auto-compaction-retention=0
          resources: {limits: {memory: 2.5Gi}}                          | value: 1280M
          memoryBudget: 600M                                            | value: 600M
          global: {storageClass: fast}                                  | storageClassName: "fast"
          persistence: {storageClass: "-"}                              | storageClassName: ""
          global: {imageRegistry: mirror.example}                       | image: mirror.example/cairn:
          tls: {source: cert-manager, extraHosts: [192.0.2.1]}          | 192.0.2.1 secretName
          monitoring: {podMonitor: true, job: a-etcd}                   | replacement: "a-etcd" targetLabel: job
          monitoring: {podMonitor: true, rules: true, job: a-etcd}      | absent(up{job="a-etcd"})
          tls: {plaintextClients: true}                                 | --listen-client-urls=http://
          {archive: {claim: a}, restore: {from: archive, revision: 2e9}} | "to-revision=2000000000"
          restore: {from: file, claim: a, path: db, skipHashCheck: true} | skip-hash-check=true
          """)
  void valueDoesWhatWasMeant(String values, String rendered) throws Exception {
    Path file = Files.writeString(helm.home().resolve("values.yaml"), values);

    assertThat(helm.run("template", Helm.CHART, "--values=" + file))
        .containsIgnoringWhitespaces(rendered);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "extraArgs={--peer-cert-allowed-cn=member}",
        "extraArgs={--peer-client-cert-file=a.crt}",
        "extraEnv[0].name=ETCD_PEER_CERT_ALLOWED_HOSTNAME,extraEnv[0].value=a"
      })
  void ownRuleForPeersReplacesTheCharts(String values) throws Exception {
    assertThat(helm.run("template", Helm.CHART, Helm.values("plain"), "--set=" + values))
        .doesNotContain("--peer-cert-allowed-hostname");
  }

  @Test
  void membersThatDoNotRejoinGetNoOptionThatNeedsIt() throws Exception {
    assertThat(
            helm.run(
                "template", Helm.CHART, "--set=archive.claim=a,extraArgs={--auto-rejoin=false}"))
        .doesNotContain("REQUIRE_EMPTY_ARCHIVE");
  }

  @Test
  void storesOfAParentChartShareNoNameSchemaOrArchive(@TempDir Path parent) throws Exception {
    helm.run("package", Helm.CHART, "--destination=" + parent.resolve("charts"));
    Files.writeString(
        parent.resolve("Chart.yaml"),
        """
        apiVersion: v2
        name: shop
        version: 1.0.0
        dependencies:
          - {name: cairn, version: '*', alias: main}
          - {name: cairn, version: '*', alias: events}
        """);

    assertThatThrownBy(() -> helm.run("template", "shop", parent.toString()))
        .hasMessageContaining("nameOverride");
    assertThat(helm.run("template", "shop", parent.toString(), "--set=events.nameOverride=events"))
        .contains("serviceName: shop-cairn", "serviceName: shop-events");
    Map.of(
            "postgres.schema",
                "STORE.consensus=postgres,STORE.postgres.url=postgresql://STORE@db/shop",
            "archive.url", "STORE.archive.url=s3://shop/a",
            "archive.claim", "STORE.archive.claim=a")
        .forEach((shared, values) ->
            assertThatThrownBy(() ->
                    helm.run(
                        "template",
                        "shop",
                        parent.toString(),
                        "--set=events.nameOverride=events",
                        "--set=" + values.replace("STORE", "main"),
                        "--set=" + values.replace("STORE", "events")))
                .hasMessageContaining("its own " + shared));
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "raft", "postgres", "operators", "issuer"})
  @Tag("soak")
  void upgradeFromTheLatestReleaseChangesNoObject(String variant) throws Exception {
    Path chart = PreviousRelease.sources().resolve("distribution/helm/cairn");
    String values = "--values=" + chart.resolve("ci/" + variant + "-values.yaml");
    String release = "former-" + variant;
    // A release may bring new alerts and panels. Another test has the variant's own port.
    String own =
        "--set=monitoring.rules=false,monitoring.dashboard=false"
            + (variant.equals("operators") ? ",service.nodePort=32378" : "");
    helm.run("install", release, chart.toString(), values, own);
    Node before = manifest(release);

    Node after = install(release, values, own);

    assertThat(after).isEqualTo(before);
  }

  @Test
  void upgradeStopsNoPodWhileALowerOneIsDown() throws Exception {
    createReadyPod("sick-cairn-1");

    assertThatThrownBy(() -> install("sick"))
        .hasMessageContainingAll("sick-cairn-0", "sick-cairn-1");

    createReadyPod("sick-cairn-0");
    install("sick");
    assertThatThrownBy(() -> install("sick", "--set=archive.claim=a,restore.from=archive"))
        .hasMessageContaining("helm-recovery.md");
  }

  @Test
  @Tag("soak")
  void existingVolumesKeepTheirHistoryBackendAndSize() throws Exception {
    api.request(
        "POST",
        NAMESPACE + "persistentvolumeclaims",
        """
        metadata: {name: data-old-cairn-0}
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
        """);

    assertThat(install("old").text()).contains("--auto-compaction-retention=0");
    install("old", "--set=historyRetention=5h");
    helm.run("uninstall", "old");

    assertThatThrownBy(() -> install("old", "--set=backend=lmdb"))
        .hasMessageContaining("backend=rocksdb");
    assertThat(install("old").text()).contains("--auto-compaction-retention=5h");
    assertThatThrownBy(() -> install("old", "--set=persistence.size=20Gi"))
        .hasMessageContaining("persistence.size");
  }

  @Test
  @Tag("soak")
  void releaseWithoutVolumesWaitsForARestoreThatAReplacedVolumeDoesNotRepeat(
      @TempDir Path directory) throws Exception {
    String values = "--set=archive.claim=backups,tls.plaintextClients=true";
    Etcdctl first = new Etcdctl(Pods.address(0) + ":2379");
    try (Pods pods =
        new Pods(directory, "lost-cairn", install("lost", values, "--set=replicas=1"))) {
      pods.start(0);
      first.ok("put", "archived", "1");
      pods.awaitArchived(2);
      pods.member(0).stop();
      pods.loseVolumes(0);

      pods.update(install("lost", values));
      pods.launch(0, 1, 2);
      assertThat(pods.member(0).awaitEnd(Pods.TIMEOUT.toSeconds()).lines())
          .anyMatch(line -> line.contains("restore.from"));
      pods.update(install("lost", values, "--set=restore.from=archive"));
      pods.start(0);
      pods.awaitProbes(1, 2);
      first.ok("put", "later", "2");
      pods.loseVolumes(0);
      pods.start(0);

      assertThat(first.ok("get", "--prefix", "")).contains("archived", "later");
    }
  }

  @Test
  void volumeOfAMemberIsNotLeftOut() throws Exception {
    api.request(
        "POST",
        NAMESPACE + "persistentvolumeclaims",
        """
        metadata: {name: data-five-cairn-4}
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
        """);

    assertThatThrownBy(() -> install("five")).hasMessageContaining("data-five-cairn-4");

    install("five", "--set=replicas=5");
    api.request("DELETE", NAMESPACE + "persistentvolumeclaims/data-five-cairn-4", "");
    install("five", "--set=replicas=4");
  }

  @Test
  @Tag("soak")
  void onlyAChangedCertificateIsIssuedAgainAndNeverTheCa() throws Exception {
    Node before = install("ca");

    Node after = install("ca", "--set=tls.extraHosts={store.example.com}");

    assertThat(after.keys())
        .filteredOn(key -> !after.at(key).equals(before.at(key)))
        .containsExactly("Secret/ca-cairn-tls");
    api.request("DELETE", NAMESPACE + "secrets/ca-cairn-ca", "");
    assertThatThrownBy(() -> install("ca")).hasMessageContaining("ca-cairn-ca");
  }

  @Test
  @Tag("soak")
  void largerReinstallKeepsDataCertificatesUsersAndArchive(@TempDir Path directory)
      throws Exception {
    try (Pods pods = new Pods(directory, "cairn", install("cairn", Helm.values("raft")))) {
      writeCredentials(pods);
      Path root = pods.files("Secret", "cairn-client-root");
      String tls = "--cert=%s/tls.crt --key=%<s/tls.key ".formatted(root);
      pods.start(0, 1, 2);
      assertThat(etcdctl(0, tls + SHOP + " put /shop/a kept")).contains("OK");
      assertThat(etcdctl(1, tls + SHOP + " put /other 1")).contains("permission denied");
      assertThat(etcdctl(2, tls + "user delete shop")).contains("deleted");

      pods.killAll();
      helm.run("uninstall", "cairn");
      pods.update(install("cairn", Helm.values("raft"), "--set=replicas=4"));
      pods.start(0, 1, 2, 3);

      assertThat(etcdctl(3, tls + "get /shop/a")).contains("kept");
      assertThat(etcdctl(3, tls + "user list")).isEqualTo("root\n");
      var health =
          ServerProcess.run(
              root,
              Map.of(),
              List.of(
                  "curl",
                  "-sSf",
                  "--cacert",
                  "ca.crt",
                  "--cert",
                  "tls.crt",
                  "--key",
                  "tls.key",
                  "--connect-to",
                  "::" + Pods.address(0) + ":",
                  "https://cairn-client.default.svc:2379/health"));
      assertThat(health.exitCode()).as("%s", health).isZero();
      pods.awaitArchived(2);
      ServerProcess.Ended verified = pods.run("cairn-verify");
      assertThat(verified.exitCode()).as("%s", verified).isZero();
    }
  }

  @Test
  @Tag("soak")
  void membersOverPostgresNeedNoVolumesAndApplyTheUsersOnce(@TempDir Path directory)
      throws Exception {
    try (PostgresServer database = PostgresServer.start();
        Pods pods =
            new Pods(
                directory,
                "pg-cairn",
                install(
                    "pg",
                    Helm.values("postgres"),
                    "--set-literal=postgres.url=" + PostgresServer.url(database.address())))) {
      writeCredentials(pods);
      pods.start(0, 1, 2);
      assertThat(etcdctl(0, "get /shop/a")).contains("user name is empty");
      assertThat(etcdctl(1, SHOP + " put /shop/a kept")).contains("OK");
      assertThat(IntStream.range(0, 3))
          .filteredOn(i -> pods.member(i).logLines().toString().contains("enabled authentication"))
          .hasSizeLessThan(2);

      pods.killAll();
      Files.writeString(pods.files("Secret", "credentials").resolve("shop"), "second");
      pods.start(0);

      assertThat(etcdctl(0, SHOP + " get /shop/a")).contains("kept");
    }
  }

  private void createReadyPod(String name) throws Exception {
    String pod =
        "metadata: {name: " + name + "}\nspec: {containers: [{name: cairn, image: cairn}]}\n";
    api.request("POST", NAMESPACE + "pods", pod);
    api.request(
        "PUT",
        NAMESPACE + "pods/" + name + "/status",
        pod + "status: {conditions: [{type: Ready, status: 'True'}]}");
  }

  private Node install(String release, String... options) throws Exception {
    helm.run(
        Stream.concat(Stream.of("upgrade", "--install", release, Helm.CHART), Stream.of(options))
            .toArray(String[]::new));
    return manifest(release);
  }

  private Node manifest(String release) throws Exception {
    return Node.objects(helm.run("get", "manifest", release));
  }

  private static void writeCredentials(Pods pods) throws IOException {
    Path secret = pods.files("Secret", "credentials");
    Files.writeString(secret.resolve("password"), PostgresServer.PASSWORD);
    Files.writeString(secret.resolve("shop"), "first\n");
    Files.writeString(secret.resolve("key"), "0123456789abcdef".repeat(4));
  }

  /** Runs etcdctl, which cannot verify a member because it cannot resolve the names of the pods. */
  private static String etcdctl(int ordinal, String arguments) throws Exception {
    return new Etcdctl("https://" + Pods.address(ordinal) + ":2379")
        .run(
            "",
            ("--insecure-transport=false --insecure-skip-tls-verify --dial-timeout=20s"
                    + " --command-timeout=20s "
                    + arguments)
                .split(" "))
        .output();
  }
}
