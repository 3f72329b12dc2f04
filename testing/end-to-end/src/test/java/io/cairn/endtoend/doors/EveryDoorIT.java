// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.doors;

import static io.cairn.endtoend.doors.ManualCluster.block;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.endtoend.Cairnutl;
import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.ServerProcess;
import io.cairn.endtoend.helm.Helm;
import io.cairn.endtoend.helm.Node;
import io.cairn.endtoend.helm.Pods;
import io.cairn.endtoend.manual.ManualPage;
import io.cairn.environment.FreePorts;
import io.cairn.tls.CertificateAuthority;
import io.cairn.tls.CertificateAuthority.Purpose;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** In a cluster that is set up by any of the project's recipes, a role confines its user. */
@Concurrent
final class EveryDoorIT {
  static final String SECURE = "Secure a cluster";

  private static final Path LAUNCHER = ServerProcess.launcher().toAbsolutePath();

  @TempDir Path directory;

  private static void assertShut(Doors doors) throws Exception {
    doors.confineShop();

    assertThat(doors.listOpen()).isEmpty();
  }

  @Test
  void manual() throws Exception {
    ManualPage page = ManualPage.read("operate/tls.md");
    String forBrowser = block(ManualPage.read("use/console.md"), "Access", "openssl").strip();
    try (ManualCluster cluster = new ManualCluster(directory)) {
      assertThat(cluster.run(LAUNCHER, block(page, SECURE, "--client root"))).isZero();
      cluster.copyCertificates();
      cluster.startAll(LAUNCHER, block(page, SECURE, "cairn --name"));
      assertThat(cluster.run(LAUNCHER, block(page, SECURE, "--client shop"))).isZero();

      assertShut(cluster.doors(1));

      String open =
          "curl --fail --cacert ca.crt --cert-type P12 --cert root.p12:word"
              + " https://10.0.0.1:2379/console/";
      assertThat(cluster.run(LAUNCHER, "cd certs; " + forBrowser + " -passout pass:word; " + open))
          .isZero();
    }
  }

  @Test
  @Tag("soak")
  void localCluster() throws Exception {
    int first = sixFreePorts();
    Path certificates = directory.resolve("certs");
    List<String> command =
        List.of(tool("cairn-local-cluster"), "--tls", "--port=" + first, directory.toString());
    try (ServerProcess cluster = ServerProcess.prepare(command, 0, directory.resolve("log"))) {
      cluster.launch();
      try {
        Eventually.holds(
            "three members", Duration.ofMinutes(3), () -> cluster.log().contains("try: etcdctl"));
        cert("--dir=" + certificates, "--client=shop");

        assertShut(
            new Doors(
                "127.0.0.1:" + first,
                "127.0.0.1:" + (first + 3),
                certificates.resolve("client.crt"),
                certificates.resolve("shop.crt"),
                certificates.resolve("member.crt")));
      } finally {
        var _ = cluster.stop(); // A killed script would leave its members running.
      }
    }
  }

  /** The manifest is the chart with the source {@code secret}. */
  @Test
  @Tag("soak")
  void manifest() throws Exception {
    String text = Files.readString(Path.of("../../docs/kubernetes/cairn.yaml"));
    String member =
        Pattern.compile("member=\\S+").matcher(text).results().findFirst().orElseThrow().group();
    try (Pods pods = new Pods(directory, "cairn", Node.objects(text))) {
      Path secret = pods.files("Secret", "cairn-tls");
      cert("--dir=" + secret, "--client=root", "--client=shop", member);
      pods.start(0, 1, 2);

      assertShut(
          ofFirstPod(
              secret.resolve("root.crt"),
              secret.resolve("shop.crt"),
              secret.resolve("member.crt")));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"generated", "cert-manager"})
  @Tag("soak")
  void chart(String source) throws Exception {
    String values = "--set=replicas=1,tls.clients={root,shop},tls.source=" + source;
    Node objects = Node.objects(new Helm(directory).run("template", "cairn", Helm.CHART, values));
    try (Pods pods = new Pods(directory, "cairn", objects)) {
      issueAsCertManager(objects, pods);
      pods.start(0);

      assertShut(
          ofFirstPod(
              pods.files("Secret", "cairn-client-root").resolve("tls.crt"),
              pods.files("Secret", "cairn-client-shop").resolve("tls.crt"),
              pods.files("Secret", "cairn-tls").resolve("tls.crt")));
    }
  }

  /** Fills the Secret of each Certificate, from one CA. */
  private static void issueAsCertManager(Node objects, Pods pods) throws IOException {
    CertificateAuthority ca = CertificateAuthority.create("issuer", 2);
    for (String name : objects.keys()) {
      if (name.startsWith("Certificate/") && !objects.at(name, "spec").has("isCA")) {
        Node spec = objects.at(name, "spec");
        List<String> hosts =
            Stream.of("dnsNames", "ipAddresses")
                .filter(spec::has)
                .flatMap(field -> spec.list(field).stream())
                .map(Node::text)
                .toList();
        Purpose purpose =
            spec.text("usages").contains("server auth") ? Purpose.MEMBER : Purpose.CLIENT;
        Path secret = pods.files("Secret", spec.text("secretName"));
        ca.material().write(secret.resolve("ca.crt"), secret.resolve("tls.key"));
        ca.issue(spec.text("commonName"), hosts, purpose, 2)
            .write(secret.resolve("tls.crt"), secret.resolve("tls.key"));
      }
    }
  }

  private static Doors ofFirstPod(Path root, Path shop, Path member) {
    return new Doors(Pods.address(0) + ":2379", Pods.address(0) + ":2380", root, shop, member);
  }

  private static int sixFreePorts() {
    int first = FreePorts.next();
    for (int last = first; last < first + 5; ) {
      int next = FreePorts.next();
      first = next == last + 1 ? first : next;
      last = next;
    }
    return first;
  }

  private static void cert(String... arguments) throws Exception {
    Cairnutl.run(List.of("cert"), arguments).ok();
  }

  private static String tool(String name) {
    return LAUNCHER.resolveSibling(name).toString();
  }
}
