// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.protocol.ClientTls;
import io.cairn.conformancetests.protocol.ProtocolExamination;
import io.cairn.conformancetests.report.Report;
import io.cairn.endtoend.Etcdctl;
import io.cairn.tls.CertificateAuthority;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The clients of a cluster that requires a client certificate and a login. */
final class SecureClients {
  private static final String PASSWORD = "secret";

  private final List<String> endpoints = new ArrayList<>();
  private final Path ca;
  private final Path cert;
  private final Path key;

  private SecureClients(Path directory) {
    ca = directory.resolve("ca.pem");
    cert = directory.resolve("cert.pem");
    key = directory.resolve("key.pem");
  }

  /**
   * Starts a prepared cluster with mutual TLS, and enables authentication. {@link
   * ClusterMember#client} cannot connect to such a cluster.
   */
  static SecureClients start(Cluster cluster, Path directory) throws Exception {
    SecureClients clients = new SecureClients(directory);
    CertificateAuthority authority = CertificateAuthority.create("test CA", 2);
    authority.material().write(clients.ca, directory.resolve("ca-key.pem"));
    List<String> hosts = cluster.members().stream().map(ClusterMember::host).toList();
    authority
        .issue("nobody", hosts, CertificateAuthority.Purpose.MEMBER, 2)
        .write(clients.cert, clients.key);
    for (ClusterMember member : cluster.members()) {
      String url = member.endpoint().replace("http:", "https:");
      clients.endpoints.add(url);
      member.flags(
          "--bcrypt-cost=4",
          "--listen-client-urls=" + url,
          "--advertise-client-urls=" + url,
          "--cert-file=" + clients.cert,
          "--key-file=" + clients.key,
          "--trusted-ca-file=" + clients.ca,
          "--client-cert-auth");
    }
    cluster.start();
    var _ = clients.etcdctl("", "user", "add", "root:" + PASSWORD);
    var _ = clients.etcdctl("", "role", "add", "root");
    var _ = clients.etcdctl("", "user", "grant-role", "root", "root");
    assertThat(clients.etcdctl("", "auth", "enable")).contains("Authentication Enabled");
    return clients;
  }

  Report runProtocolKit() throws Exception {
    return new ProtocolExamination(endpoints)
        .tls(new ClientTls(ca, cert, key, false))
        .login("root", PASSWORD)
        .run();
  }

  /** Uses a put, a transaction, a watch, a lease and a lock. */
  void assertEtcdctlWorks() throws Exception {
    String lease = etcdctl("", "lease", "grant", "600").split(" ", -1)[1];
    assertThat(etcdctl("", "put", "ctl", "first", "--lease=" + lease)).isEqualTo("OK\n");
    assertThat(etcdctl("value(\"ctl\") = \"first\"\n\nget ctl\n\n\n", "txn"))
        .contains("SUCCESS", "first");
    assertThat(etcdctl("", "lease", "keep-alive", "--once", lease)).contains("TTL(600)");
    assertThat(etcdctl("", "lock", "ctl-lock", "echo", "held")).contains("held");
    assertThat(etcdctl("", "lease", "revoke", lease)).contains("revoked");
    assertThat(etcdctl("", "get", "ctl")).isEmpty();
    // etcdctl exits when the command that it runs for an event fails.
    assertThat(run("", "watch", "--rev=1", "ctl", "--", "false").output())
        .contains("PUT\nctl\nfirst\n");
  }

  /** Uses a put, a transaction, a watch, a lease and a lock. */
  void assertJetcdWorks() throws Exception {
    try (Client client =
        Client.builder()
            .endpoints(endpoints.toArray(String[]::new))
            .authority(URI.create(endpoints.getFirst()).getHost())
            .sslContext(
                tls -> tls.trustManager(ca.toFile()).keyManager(cert.toFile(), key.toFile()))
            .user(bytes("root"))
            .password(bytes(PASSWORD))
            .build()) {
      KV kv = client.getKVClient();
      ByteSequence name = bytes("jetcd");
      long lease = await(client.getLeaseClient().grant(600)).getID();
      var _ = await(kv.put(name, bytes("first")));
      var swapped =
          await(
              kv.txn()
                  .If(new Cmp(name, Cmp.Op.EQUAL, CmpTarget.value(bytes("first"))))
                  .Then(
                      Op.put(name, bytes("second"), PutOption.builder().withLeaseId(lease).build()))
                  .commit());
      assertThat(swapped.isSucceeded()).isTrue();
      assertThat(await(client.getLeaseClient().keepAliveOnce(lease)).getTTL()).isEqualTo(600);

      ByteSequence lock = await(client.getLockClient().lock(bytes("jetcd-lock"), lease)).getKey();
      assertThat(await(kv.get(lock)).getCount()).isOne();
      var _ = await(client.getLockClient().unlock(lock));
      assertThat(await(kv.get(lock)).getCount()).isZero();

      var next = new CompletableFuture<WatchResponse>();
      WatchOption afterSwap =
          WatchOption.builder().withRevision(swapped.getHeader().getRevision() + 1).build();
      try (var _ =
          client
              .getWatchClient()
              .watch(name, afterSwap, next::complete, next::completeExceptionally)) {
        var _ = await(client.getLeaseClient().revoke(lease));
        assertThat(await(next).getEvents())
            .extracting(WatchEvent::getEventType)
            .containsExactly(WatchEvent.EventType.DELETE);
      }
    }
  }

  private String etcdctl(String input, String... arguments) throws Exception {
    Etcdctl.Outcome outcome = run(input, arguments);
    assertThat(outcome.exitCode()).as(outcome.output()).isZero();
    return outcome.output();
  }

  private Etcdctl.Outcome run(String input, String... arguments) throws Exception {
    List<String> all =
        new ArrayList<>(
            List.of(
                "--cacert=" + ca,
                "--cert=" + cert,
                "--key=" + key,
                "--user=root:" + PASSWORD,
                "--dial-timeout=20s",
                "--command-timeout=20s"));
    all.addAll(List.of(arguments));
    return new Etcdctl(String.join(",", endpoints)).run(input, all.toArray(String[]::new));
  }

  private static <T> T await(CompletableFuture<T> stage) throws Exception {
    return stage.get(Cluster.PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, StandardCharsets.UTF_8);
  }
}
