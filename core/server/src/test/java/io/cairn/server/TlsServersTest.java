// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.authpb.Permission;
import io.cairn.apiprotos.authpb.UserAddOptions;
import io.cairn.apiprotos.etcdserverpb.AuthEnableRequest;
import io.cairn.apiprotos.etcdserverpb.AuthGrpc;
import io.cairn.apiprotos.etcdserverpb.AuthRoleAddRequest;
import io.cairn.apiprotos.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserAddRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserGrantRoleRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserListRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserRevokeRoleRequest;
import io.cairn.apiprotos.etcdserverpb.KVGrpc;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.WatchCreateRequest;
import io.cairn.apiprotos.etcdserverpb.WatchGrpc;
import io.cairn.apiprotos.etcdserverpb.WatchRequest;
import io.cairn.apiprotos.etcdserverpb.WatchResponse;
import io.cairn.certificates.PemFile;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.StartException;
import io.cairn.environment.FreePorts;
import io.cairn.tls.CertificateAuthority;
import io.cairn.tls.CertificateAuthority.Purpose;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests whole servers over TLS, using etcd API clients. */
@Tag("slow")
final class TlsServersTest {
  private static final long SECONDS_MAX = 60;
  private static final List<String> HOSTS = List.of("localhost", "127.0.0.1");

  @TempDir Path folder;
  private final List<EmbeddedServer> servers = new ArrayList<>();

  @AfterEach
  void stopAll() {
    servers.forEach(EmbeddedServer::close);
  }

  private Path file(String name) {
    return folder.resolve(name);
  }

  private void issue(CertificateAuthority by, String name) throws IOException {
    by.issue(name, HOSTS, Purpose.MEMBER, 2).write(file(name + ".crt"), file(name + ".key"));
  }

  private void trust(String name, CertificateAuthority... authorities) throws IOException {
    StringBuilder bundle = new StringBuilder();
    for (CertificateAuthority each : authorities) {
      each.material().write(file("one.crt"), file("one.key"));
      bundle.append(Files.readString(file("one.crt")));
    }
    Files.writeString(file(name), bundle);
  }

  private EmbeddedServer start(String... more) throws StartException {
    List<String> options =
        new ArrayList<>(
            List.of(
                "--log-outputs=" + file("log"),
                "--unsafe-no-fsync",
                "--listen-client-urls=https://127.0.0.1:0",
                "--advertise-client-urls=https://127.0.0.1:0",
                "--cert-file=" + file("member.crt"),
                "--key-file=" + file("member.key"),
                "--trusted-ca-file=" + file("ca.crt"),
                "--client-cert-auth"));
    options.addAll(List.of(more));
    return EmbeddedServer.start(options.toArray(String[]::new));
  }

  /**
   * A client with its own connection. It presents the certificate {@code name} and trusts {@code
   * bundle}.
   */
  private final class Client implements AutoCloseable {
    private final ManagedChannel channel;

    Client(EmbeddedServer server, String name, String bundle) throws IOException {
      channel =
          NettyChannelBuilder.forAddress("127.0.0.1", server.clientUrl().getPort())
              .sslContext(
                  GrpcSslContexts.forClient()
                      .trustManager(file(bundle).toFile())
                      .keyManager(file(name + ".crt").toFile(), file(name + ".key").toFile())
                      .build())
              .build();
    }

    KVGrpc.KVBlockingStub kv() {
      return KVGrpc.newBlockingStub(channel).withDeadlineAfter(SECONDS_MAX, TimeUnit.SECONDS);
    }

    void put(String key) {
      var _ = kv().put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
    }

    AuthGrpc.AuthBlockingStub auth() {
      return AuthGrpc.newBlockingStub(channel).withDeadlineAfter(SECONDS_MAX, TimeUnit.SECONDS);
    }

    /**
     * Watches the keys between {@code from} and {@code to}. A stream error is queued as a response
     * that holds the error message.
     */
    BlockingQueue<WatchResponse> watch(String from, String to) {
      BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
      StreamObserver<WatchRequest> requests =
          WatchGrpc.newStub(channel)
              .watch(
                  new StreamObserver<>() {
                    @Override
                    public void onNext(WatchResponse response) {
                      responses.add(response);
                    }

                    @Override
                    public void onError(Throwable failure) {
                      responses.add(
                          WatchResponse.newBuilder().setCancelReason(failure.toString()).build());
                    }

                    @Override
                    public void onCompleted() {
                      // The client closes the stream.
                    }
                  });
      requests.onNext(
          WatchRequest.newBuilder()
              .setCreateRequest(
                  WatchCreateRequest.newBuilder()
                      .setKey(ByteString.copyFromUtf8(from))
                      .setRangeEnd(ByteString.copyFromUtf8(to)))
              .build());
      return responses;
    }

    @Override
    public void close() {
      channel.shutdownNow();
    }
  }

  @Test
  void onlyClientsWithACertificateOfTheAuthorityAreServed() throws Exception {
    CertificateAuthority authority = CertificateAuthority.create("ca", 2);
    trust("ca.crt", authority);
    issue(authority, "member");
    issue(CertificateAuthority.create("other", 2), "stranger");
    EmbeddedServer server = start("--backend=memory", "--data-dir=" + file("data"));
    servers.add(server);

    try (Client known = new Client(server, "member", "ca.crt");
        Client stranger = new Client(server, "stranger", "ca.crt")) {
      known.put("a");

      assertThat(server.clientUrl()).hasScheme("https");
      assertThatThrownBy(() -> stranger.put("b")).isInstanceOf(StatusRuntimeException.class);
      assertThat(Files.readString(file("log")))
          .contains("rejected connection on client endpoint")
          .contains("tls: client didn't provide a certificate");
    }
  }

  @Test
  void revokedClientLosesItsWatchAndOthersKeepTheirs() throws Exception {
    CertificateAuthority authority = CertificateAuthority.create("ca", 2);
    trust("ca.crt", authority);
    issue(authority, "member");
    issue(authority, "shop");
    authority.revoke(List.of(), file("list"));
    EmbeddedServer server =
        start(
            "--backend=memory", "--data-dir=" + file("data"), "--client-crl-file=" + file("list"));
    servers.add(server);

    try (Client shop = new Client(server, "shop", "ca.crt");
        Client other = new Client(server, "member", "ca.crt")) {
      BlockingQueue<WatchResponse> revoked = shop.watch("a", "b");
      BlockingQueue<WatchResponse> kept = other.watch("a", "b");
      assertThat(revoked.take().getCreated()).isTrue();
      assertThat(kept.take().getCreated()).isTrue();

      authority.revoke(
          List.of(PemFile.read(file("shop.crt")).certificates().getFirst().getSerialNumber()),
          file("list"));

      assertThat(revoked.take().getCancelReason()).contains("UNAVAILABLE");
      other.put("a");
      assertThat(kept.take().getEventsCount()).isOne();
    }
  }

  /** Browsers and curl offer HTTP/2, too, and gRPC would not understand them. */
  @Test
  void httpIsServedOnTheSamePort() throws Exception {
    CertificateAuthority authority = CertificateAuthority.create("ca", 2);
    trust("ca.crt", authority);
    issue(authority, "member");
    EmbeddedServer server = start("--backend=memory", "--data-dir=" + file("data"));
    servers.add(server);
    JdkSslContext tls =
        (JdkSslContext)
            SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .trustManager(file("ca.crt").toFile())
                .keyManager(file("member.crt").toFile(), file("member.key").toFile())
                .build();

    try (HttpClient client = HttpClient.newBuilder().sslContext(tls.context()).build()) {
      HttpResponse<String> response =
          client.send(
              HttpRequest.newBuilder(URI.create(server.clientUrl() + "/health"))
                  .timeout(Duration.ofSeconds(SECONDS_MAX))
                  .build(),
              BodyHandlers.ofString());

      assertThat(response.body()).contains("\"health\":\"true\"");
      assertThat(response.version()).isEqualTo(HttpClient.Version.HTTP_2);
    }
  }

  /**
   * The members trust the old CA, then both CAs, then only the new CA. No request may fail during
   * the rotation.
   */
  @Test
  @Tag("soak")
  void membersLiveThroughTheExchangeOfTheirAuthority() throws Exception {
    CertificateAuthority former = CertificateAuthority.create("former", 2);
    CertificateAuthority next = CertificateAuthority.create("next", 2);
    trust("ca.crt", former);
    trust("both.crt", former, next);
    issue(former, "member");
    issue(former, "old-client");
    issue(next, "new-client");
    List<String[]> options = cluster();
    startTogether(options);
    AtomicBoolean isOver = new AtomicBoolean();
    CompletableFuture<Integer> load = CompletableFuture.supplyAsync(() -> putUntil(isOver));

    trust("ca.crt", former, next);
    awaitAccepted("new-client");
    issue(next, "member");
    awaitAccepted("new-client");
    isOver.set(true);
    int puts = load.get(SECONDS_MAX, TimeUnit.SECONDS);
    trust("ca.crt", next);

    servers.getLast().close();
    servers.removeLast();
    servers.add(start(options.getLast()));
    trust("next.crt", next);
    try (Client client = new Client(servers.getLast(), "new-client", "next.crt")) {
      assertThat(puts).isPositive();
      assertThat(
              client
                  .kv()
                  .range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("load")).build())
                  .getKvs(0)
                  .getVersion())
          .isEqualTo(puts);
    }
  }

  @Test
  void commonNameOfTheCertificateIsTheUserOnEveryMember() throws Exception {
    CertificateAuthority authority = CertificateAuthority.create("ca", 2);
    trust("ca.crt", authority);
    for (String name : List.of("member", "root", "ann", "stranger")) {
      issue(authority, name);
    }
    startTogether(cluster());
    try (Client root = new Client(servers.getFirst(), "root", "ca.crt")) {
      setUpUsers(root.auth());
      for (EmbeddedServer server : servers) {
        try (Client ann = new Client(server, "ann", "ca.crt");
            Client stranger = new Client(server, "stranger", "ca.crt")) {
          ann.put("a/1");

          assertDenied(() -> ann.put("b/1"));
          assertDenied(() -> stranger.put("a/1"));
          assertDenied(() -> ann.auth().userList(AuthUserListRequest.getDefaultInstance()));
        }
      }

      List<BlockingQueue<WatchResponse>> heard = new ArrayList<>();
      List<Client> watching = new ArrayList<>();
      for (EmbeddedServer server : servers) {
        watching.add(new Client(server, "ann", "ca.crt"));
        heard.add(watching.getLast().watch("a/", "a0"));
        assertThat(next(heard.getLast()).getCreated()).isTrue();
      }
      var _ =
          root.auth()
              .userRevokeRole(
                  AuthUserRevokeRoleRequest.newBuilder().setName("ann").setRole("a").build());
      for (BlockingQueue<WatchResponse> responses : heard) {
        WatchResponse end = next(responses);
        assertThat(end.getCanceled()).isTrue();
        assertThat(end.getCancelReason())
            .isEqualTo("rpc error: code = PermissionDenied desc = etcdserver: permission denied");
      }
      watching.forEach(Client::close);
    }
  }

  /**
   * Creates passwordless users for certificate authentication. The user ann has full access to the
   * prefix a/.
   */
  private static void setUpUsers(AuthGrpc.AuthBlockingStub auth) {
    ByteString from = ByteString.copyFromUtf8("a/");
    for (String name : List.of("root", "ann")) {
      var _ =
          auth.userAdd(
              AuthUserAddRequest.newBuilder()
                  .setName(name)
                  .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                  .build());
    }
    var _ = auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("a").build());
    var _ =
        auth.roleGrantPermission(
            AuthRoleGrantPermissionRequest.newBuilder()
                .setName("a")
                .setPerm(
                    Permission.newBuilder()
                        .setPermType(Permission.Type.READWRITE)
                        .setKey(from)
                        .setRangeEnd(ByteString.copyFromUtf8("a0")))
                .build());
    var _ =
        auth.userGrantRole(
            AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
    var _ =
        auth.userGrantRole(
            AuthUserGrantRoleRequest.newBuilder().setUser("ann").setRole("a").build());
    var _ = auth.authEnable(AuthEnableRequest.getDefaultInstance());
  }

  private static void assertDenied(ThrowingCallable call) {
    assertThatThrownBy(call).hasMessage("PERMISSION_DENIED: etcdserver: permission denied");
  }

  private static WatchResponse next(BlockingQueue<WatchResponse> responses) throws Exception {
    WatchResponse next = responses.poll(SECONDS_MAX, TimeUnit.SECONDS);
    assertThat(next).isNotNull();
    return next;
  }

  private List<String[]> cluster() {
    List<String> urls =
        Stream.generate(() -> "https://127.0.0.1:" + FreePorts.next()).limit(3).toList();
    List<String[]> options = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      options.add(
          new String[] {
            "--name=m" + i,
            "--data-dir=" + file("m" + i),
            "--backend=sqlite",
            "--listen-peer-urls=" + urls.get(i),
            "--initial-advertise-peer-urls=" + urls.get(i),
            "--initial-cluster=m0=%s,m1=%s,m2=%s".formatted(urls.toArray()),
            "--peer-cert-file=" + file("member.crt"),
            "--peer-key-file=" + file("member.key"),
            "--peer-trusted-ca-file=" + file("ca.crt"),
            "--peer-client-cert-auth",
            "--peer-cert-allowed-cn=member"
          });
    }
    return options;
  }

  private void startTogether(List<String[]> options) throws Exception {
    List<CompletableFuture<EmbeddedServer>> starting = new ArrayList<>();
    for (String[] each : options) {
      CompletableFuture<EmbeddedServer> started = new CompletableFuture<>();
      starting.add(started);
      Thread.ofPlatform()
          .start(() -> {
            try {
              started.complete(start(each));
            } catch (StartException | RuntimeException e) {
              started.completeExceptionally(e);
            }
          });
    }
    for (CompletableFuture<EmbeddedServer> each : starting) {
      servers.add(each.get(SECONDS_MAX, TimeUnit.SECONDS));
    }
  }

  /** Sends puts to the members in turn, each over a new connection. Every put must succeed. */
  private int putUntil(AtomicBoolean isOver) {
    int puts = 0;
    while (!isOver.get()) {
      try (Client client =
          new Client(servers.get(puts % servers.size()), "old-client", "both.crt")) {
        client.put("load");
        puts++;
      } catch (IOException e) {
        throw new IllegalStateException(e);
      }
    }
    return puts;
  }

  /** Waits until every member accepts a client with this name. */
  private void awaitAccepted(String name) throws IOException {
    for (EmbeddedServer server : servers) {
      try (Client client = new Client(server, name, "both.crt")) {
        var _ =
            client
                .kv()
                .withWaitForReady()
                .range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("x")).build());
      }
    }
  }
}
