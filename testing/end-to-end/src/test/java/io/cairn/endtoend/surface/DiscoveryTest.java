// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.surface;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.StartException;
import io.cairn.endtoend.surface.NameServer.Target;
import io.cairn.environment.FreePorts;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Member;
import io.cairn.spi.store.PutRequest;
import io.cairn.tls.CertificateAuthority;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/** Members that find each other through DNS or a discovery cluster instead of a list. */
@ResourceLock(Resources.SYSTEM_PROPERTIES)
@Tag("soak")
final class DiscoveryTest {
  private static final String NAME_SERVER = "java.naming.provider.url";
  private static final String TRUST_STORE = "javax.net.ssl.trustStore";

  @TempDir Path folder;

  @AfterEach
  void forgetTheNameServer() {
    System.clearProperty(NAME_SERVER);
    System.clearProperty(TRUST_STORE);
  }

  private EmbeddedServer start(String name, int peerPort, String... options) throws StartException {
    return startAt("http://127.0.0.1:" + peerPort, name, options);
  }

  private EmbeddedServer startAt(String peerUrl, String name, String... options)
      throws StartException {
    return EmbeddedServer.start(
        Stream.concat(
                Stream.of(
                    "--name=" + name,
                    "--data-dir=" + folder.resolve(name),
                    "--log-level=error",
                    "--initial-advertise-peer-urls=" + peerUrl,
                    "--listen-peer-urls=" + peerUrl),
                Stream.of(options))
            .toArray(String[]::new));
  }

  private static List<EmbeddedServer> together(List<Callable<EmbeddedServer>> starts)
      throws Exception {
    List<EmbeddedServer> started = new ArrayList<>();
    try (ExecutorService starters = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<EmbeddedServer> member : starters.invokeAll(starts)) {
        started.add(member.get());
      }
    }
    return started;
  }

  private static List<String> names(EmbeddedServer member) {
    return member
        .store()
        .cluster()
        .list(Caller.LOCAL, true)
        .toCompletableFuture()
        .join()
        .members()
        .stream()
        .map(Member::name)
        .sorted()
        .toList();
  }

  @Test
  void membersFindEachOtherInTheRecordsOfADomain() throws Exception {
    int[] ports = {FreePorts.next(), FreePorts.next()};
    Target[] targets = {new Target("localhost", ports[0]), new Target("localhost", ports[1])};
    try (NameServer names =
        new NameServer(Map.of("_etcd-server-a._tcp.example.test", List.of(targets)))) {
      System.setProperty(NAME_SERVER, names.url());
      String[] options = {"--discovery-srv=example.test", "--discovery-srv-name=a"};

      List<EmbeddedServer> members =
          together(
              List.of(() -> start("m0", ports[0], options), () -> start("m1", ports[1], options)));

      assertThat(names(members.getFirst())).containsExactly("m0", "m1");
      members.forEach(EmbeddedServer::close);
      assertThatThrownBy(() -> start("m2", FreePorts.next(), options))
          .hasMessageContaining("cannot find local etcd member \"m2\" in SRV records");
    }

    // A member that already has a log skips discovery.
    List<EmbeddedServer> members =
        together(
            List.of(
                () -> start("m0", ports[0], "--discovery-srv=example.test"),
                () -> start("m1", ports[1], "--discovery-srv=example.test")));
    assertThat(names(members.getLast())).containsExactly("m0", "m1");
    members.forEach(EmbeddedServer::close);
  }

  /**
   * Matching the host in an SRV record proves nothing, because any machine may have a certificate
   * for its own host name.
   */
  @Test
  void certificatesOfFoundMembersHaveToBeForTheDomain() throws Exception {
    CertificateAuthority authority = CertificateAuthority.create("known to Java", 2);
    trust(authority.material().certificate());
    Path certificate = folder.resolve("member.crt");
    Path key = folder.resolve("member.key");
    authority
        .issue("member", List.of("example.test"), CertificateAuthority.Purpose.MEMBER, 2)
        .write(certificate, key);
    int[] ports = {FreePorts.next(), FreePorts.next()};
    Target[] targets = {new Target("localhost", ports[0]), new Target("localhost", ports[1])};
    try (NameServer names =
        new NameServer(Map.of("_etcd-server-ssl._tcp.example.test", List.of(targets)))) {
      System.setProperty(NAME_SERVER, names.url());
      String[] options = {
        "--discovery-srv=example.test", "--peer-cert-file=" + certificate, "--peer-key-file=" + key
      };

      List<EmbeddedServer> members =
          together(
              List.of(
                  () -> startAt("https://127.0.0.1:" + ports[0], "m0", options),
                  () -> startAt("https://127.0.0.1:" + ports[1], "m1", options)));

      assertThat(names(members.getFirst())).containsExactly("m0", "m1");
      members.forEach(EmbeddedServer::close);
    }
  }

  private void trust(X509Certificate authority) throws Exception {
    KeyStore trusted = KeyStore.getInstance("JKS");
    trusted.load(null, null);
    trusted.setCertificateEntry("authority", authority);
    Path file = folder.resolve("trusted.jks");
    try (OutputStream out = Files.newOutputStream(file)) {
      trusted.store(out, "changeit".toCharArray());
    }
    System.setProperty(TRUST_STORE, file.toString());
  }

  @Test
  void membersFindEachOtherByAToken() throws Exception {
    try (EmbeddedServer registry =
        EmbeddedServer.start("--data-dir=" + folder.resolve("registry"), "--backend=memory")) {
      String[] options = {
        "--discovery-token=t", "--discovery-endpoints=" + registry.clientUrl().getAuthority()
      };
      assertThatThrownBy(() -> start("m0", FreePorts.next(), options))
          .hasMessage("discovery: size key not found");
      var _ =
          registry
              .store()
              .kv()
              .put(
                  Caller.LOCAL,
                  PutRequest.of(Bytes.utf8("/_etcd/registry/t/_config/size"), Bytes.utf8("2")))
              .toCompletableFuture()
              .join();
      int[] ports = {FreePorts.next(), FreePorts.next()};

      List<EmbeddedServer> members =
          together(
              List.of(() -> start("m0", ports[0], options), () -> start("m1", ports[1], options)));

      assertThat(names(members.getLast())).containsExactly("m0", "m1");
      members.forEach(EmbeddedServer::close);
      assertThatThrownBy(() -> start("m2", FreePorts.next(), options))
          .hasMessage("discovery: cluster is full");
    }
  }
}
