// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * Runs the pods of the standalone cluster's manifest with their exact arguments, and checks their
 * probes. Each pod has its own loopback address.
 */
final class KubernetesManifestIT {
  private static final Path MANIFEST = Path.of("../../docs/kubernetes/cairn.yaml");
  private static final Duration PATIENCE = Duration.ofSeconds(90);
  private static final String NAMESPACE = "default";

  /** The certificate that the manifest's header tells the reader to create. */
  private static final String CERTIFICATE =
      "member=cairn-0.cairn.default.svc,cairn-1.cairn.default.svc,cairn-2.cairn.default.svc,"
          + "cairn-3.cairn.default.svc,cairn-4.cairn.default.svc,cairn-client.default.svc,localhost";

  @TempDir Path folder;

  @Test
  void podsFormAClusterThatSurvivesALostVolumeAndScalesUp() throws Exception {
    String text = Files.readString(MANIFEST);
    assertThat(text).contains(CERTIFICATE);
    Node set = documentOfKind(text, "StatefulSet").at("spec");
    Node container = set.at("template").at("spec").at("containers").list().getFirst();
    makeCertificates();
    int replicas = set.at("replicas").number();
    List<String> hosts =
        IntStream.rangeClosed(0, replicas)
            .mapToObj(i -> "127.%d.%d.%d".formatted(1 + unique() / 250, 1 + unique() % 250, i + 1))
            .toList();
    Files.write(
        folder.resolve("hosts"),
        IntStream.range(0, hosts.size())
            .mapToObj(i -> "%s cairn-%d.cairn.%s.svc".formatted(hosts.get(i), i, NAMESPACE))
            .toList());
    List<ServerProcess> pods = new ArrayList<>();

    try {
      for (int i = 0; i < replicas; i++) {
        ServerProcess pod = pod(container, "cairn-" + i, hosts.get(i));
        pods.add(pod);
        pod.launch();
      }

      // The ports cannot conflict, because nothing else listens at these addresses.
      for (String host : hosts.subList(0, replicas)) {
        for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
          answers(container, container.at(probe).at("httpGet"), host);
        }
      }

      // The first pod loses its volume, and a fourth pod starts at the same time.
      pods.getFirst().kill();
      Files.move(folder.resolve("cairn-0"), folder.resolve("lost"));
      pods.getFirst().launch();
      pods.add(pod(container, "cairn-" + replicas, hosts.getLast()));
      pods.getLast().launch();
      for (String host : hosts) {
        // A learner is not ready.
        answers(container, container.at("readinessProbe").at("httpGet"), host);
      }
      assertThat(identity(folder.resolve("cairn-0"), "member"))
          .isNotEqualTo(identity(folder.resolve("lost"), "member"));
      for (String pod : List.of("cairn-0", "cairn-" + replicas)) {
        assertThat(identity(folder.resolve(pod), "cluster"))
            .isEqualTo(identity(folder.resolve("lost"), "cluster"));
      }
    } finally {
      pods.forEach(ServerProcess::close);
    }
  }

  /** A line of the identity that is stored in a volume. */
  private static String identity(Path volume, String name) throws IOException {
    return Files.readAllLines(volume.resolve("data/member/FORMAT")).stream()
        .filter(line -> line.startsWith(name + " "))
        .findFirst()
        .orElseThrow();
  }

  private static long unique() {
    return ProcessHandle.current().pid() % 62_000;
  }

  private void makeCertificates() throws Exception {
    var made =
        ServerProcess.run(
            null,
            Map.of(),
            List.of(
                ServerProcess.launcher().resolveSibling("cairnutl").toString(),
                "cert",
                "--dir",
                folder.resolve("tls").toString(),
                CERTIFICATE));
    assertThat(made.exitCode()).as("%s", made).isZero();
  }

  /** Returns the process of a pod's container, adapted to this test's address and directories. */
  private ServerProcess pod(Node container, String name, String host) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                "/usr/bin/env",
                "CAIRN_JAVA_OPTIONS=-Djdk.net.hosts.file=" + folder.resolve("hosts")));
    for (Node variable : container.at("env").list()) {
      if (variable.has("value")) {
        command.add(variable.at("name").text() + "=" + variable.at("value").text());
      }
    }
    command.add(ServerProcess.launcher().toString());
    for (Node argument : container.at("args").list()) {
      command.add(
          argument
              .text()
              .replace("$(POD_NAME)", name)
              .replace("$(NAMESPACE)", NAMESPACE)
              .replace("0.0.0.0", host)
              .replace("/var/lib/cairn", folder.resolve(name).toString())
              .replace("/etc/cairn/tls", folder.resolve("tls").toString()));
    }
    int port = ServerProcess.freePort(InetAddress.getByName(host));
    return ServerProcess.prepare(command, port, folder.resolve(name + ".log"));
  }

  private static void answers(Node container, Node probe, String host) throws Exception {
    int port =
        container.at("ports").list().stream()
            .filter(each -> each.at("name").text().equals(probe.at("port").text()))
            .findFirst()
            .orElseThrow()
            .at("containerPort")
            .number();
    URI uri = URI.create("http://" + host + ":" + port + probe.at("path").text());
    try (HttpClient client = HttpClient.newHttpClient()) {
      Eventually.holds(
          "an answer of " + uri,
          PATIENCE,
          () ->
              client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString()).statusCode()
                  == 200);
    }
  }

  private static Node documentOfKind(String text, String kind) {
    Iterable<Object> documents = new Load(LoadSettings.builder().build()).loadAllFromString(text);
    List<Node> found =
        StreamSupport.stream(documents.spliterator(), false)
            .map(Node::new)
            .filter(document -> document.at("kind").text().equals(kind))
            .toList();
    assertThat(found).as("documents of kind " + kind).hasSize(1);
    return found.getFirst();
  }

  /** A part of a manifest. */
  private record Node(Object value) {
    Node at(String name) {
      return new Node(Objects.requireNonNull(((Map<?, ?>) value).get(name), name));
    }

    boolean has(String name) {
      return ((Map<?, ?>) value).containsKey(name);
    }

    List<Node> list() {
      return ((List<?>) value).stream().map(Node::new).toList();
    }

    String text() {
      return value.toString();
    }

    int number() {
      return (Integer) value;
    }
  }
}
