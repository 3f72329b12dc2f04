// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.consensuspostgres.jdbc.PostgresServer;
import io.cairn.endtoend.Etcdctl;
import io.cairn.endtoend.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Installs the chart into a real API server, and runs the pods of the release as processes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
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
          """)
  void wrongValuesAreRefused(String values, String named) {
    assertThatThrownBy(() -> helm.run("template", Helm.CHART, "--set=" + values))
        .hasMessageContaining(named);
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
      ServerProcess.Ended verified = pods.run("cairn-verify");
      assertThat(verified.exitCode()).as("%s", verified).isZero();
    }
  }

  @Test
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

  private Node install(String release, String... options) throws Exception {
    helm.run(
        Stream.concat(Stream.of("upgrade", "--install", release, Helm.CHART), Stream.of(options))
            .toArray(String[]::new));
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
