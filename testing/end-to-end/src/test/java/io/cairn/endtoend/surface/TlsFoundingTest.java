// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.surface;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.distribution.EmbeddedServer;
import io.cairn.endtoend.surface.NameServer.Target;
import io.cairn.environment.FreePorts;
import io.cairn.spi.store.Caller;
import io.cairn.tls.CertificateAuthority;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Members with TLS that start at the same time form their cluster. {@code -Dcairn.clusters=N} sets
 * the number of clusters. Each has a new CA. Two configurations alternate: three listed members
 * with client certificates, and two members that use SRV records and the Java trust store.
 */
@ResourceLock(Resources.SYSTEM_PROPERTIES)
@Tag("soak")
final class TlsFoundingTest {
  private static final String NAME_SERVER = "java.naming.provider.url";
  private static final String TRUST_STORE = "javax.net.ssl.trustStore";
  private static final long MINUTES_MAX = 3;

  @TempDir Path directory;

  private final Queue<EmbeddedServer> members = new ConcurrentLinkedQueue<>();

  static IntStream clusters() {
    return IntStream.range(0, Integer.getInteger("cairn.clusters", 4));
  }

  @AfterEach
  void stop() {
    try (ExecutorService stoppers = Executors.newVirtualThreadPerTaskExecutor()) {
      members.forEach(member -> stoppers.execute(member::close));
    }
    System.clearProperty(NAME_SERVER);
    System.clearProperty(TRUST_STORE);
  }

  @ParameterizedTest(name = "cluster {0}")
  @MethodSource("clusters")
  void clusterForms(int number) throws Exception {
    CertificateAuthority ca = CertificateAuthority.create("CA " + number, 2);
    ca.issue("member", List.of("example.test", "127.0.0.1"), CertificateAuthority.Purpose.MEMBER, 2)
        .write(directory.resolve("member.crt"), directory.resolve("member.key"));
    boolean isListed = number % 2 == 0;
    List<Integer> ports = new ArrayList<>();
    while (ports.size() < (isListed ? 3 : 2)) {
      ports.add(FreePorts.next());
    }

    if (isListed) {
      startListed(ca, ports);
    } else {
      startDiscovered(ca, ports);
    }

    for (EmbeddedServer member : members) {
      var list = member.store().cluster().list(Caller.LOCAL, false).toCompletableFuture().get();
      assertThat(list.members()).hasSameSizeAs(ports);
    }
  }

  private void startListed(CertificateAuthority ca, List<Integer> ports) throws Exception {
    ca.material().write(directory.resolve("ca.crt"), directory.resolve("ca.key"));
    startTogether(
        ports,
        "--peer-trusted-ca-file=" + directory.resolve("ca.crt"),
        "--peer-client-cert-auth",
        ports.stream()
            .map(port -> "m" + port + "=" + url(port))
            .collect(Collectors.joining(",", "--initial-cluster=", "")));
  }

  private void startDiscovered(CertificateAuthority ca, List<Integer> ports) throws Exception {
    KeyStore trusted = KeyStore.getInstance("JKS");
    trusted.load(null, null);
    trusted.setCertificateEntry("ca", ca.material().certificate());
    Path file = directory.resolve("trusted.jks");
    try (OutputStream out = Files.newOutputStream(file)) {
      trusted.store(out, "changeit".toCharArray());
    }
    System.setProperty(TRUST_STORE, file.toString());
    List<Target> targets = ports.stream().map(port -> new Target("localhost", port)).toList();
    try (var names = new NameServer(Map.of("_etcd-server-ssl._tcp.example.test", targets))) {
      System.setProperty(NAME_SERVER, names.url());
      startTogether(ports, "--discovery-srv=example.test");
    }
  }

  /**
   * Returns when all members are ready. To become ready, each member must commit a write to the
   * log.
   */
  private void startTogether(List<Integer> ports, String... shared) throws Exception {
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      var starts = new ExecutorCompletionService<Boolean>(threads);
      for (int port : ports) {
        var _ = starts.submit(() -> members.add(EmbeddedServer.start(options(port, shared))));
      }
      try {
        for (int i = 0; i < ports.size(); i++) {
          Future<Boolean> start = starts.poll(MINUTES_MAX, TimeUnit.MINUTES);
          if (start == null) {
            throw new AssertionError("the cluster has not formed:\n" + Files.readString(log()));
          }
          var _ = start.get();
        }
      } catch (Exception | AssertionError e) {
        threads.shutdownNow(); // The other members would wait for ever.
        throw e;
      }
    }
  }

  private String[] options(int port, String... shared) {
    List<String> options = new ArrayList<>(List.of(shared));
    options.addAll(
        List.of(
            "--name=m" + port,
            "--data-dir=" + directory.resolve("m" + port),
            "--backend=memory",
            "--unsafe-no-fsync",
            "--heartbeat-interval=20",
            "--log-level=warn",
            "--log-outputs=" + log(),
            "--listen-peer-urls=" + url(port),
            "--initial-advertise-peer-urls=" + url(port),
            "--peer-cert-file=" + directory.resolve("member.crt"),
            "--peer-key-file=" + directory.resolve("member.key")));
    return options.toArray(String[]::new);
  }

  private Path log() {
    return directory.resolve("log");
  }

  private static String url(int port) {
    return "https://127.0.0.1:" + port;
  }
}
