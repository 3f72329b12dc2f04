// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.MemberAddRequest;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.v3electionpb.CampaignRequest;
import io.cairn.apiprotos.v3lockpb.LockRequest;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.GrpcClient;
import io.cairn.environment.FreePorts;
import io.cairn.spi.store.Caller;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A write whose client has left is dropped, whichever way it came. The members here have no leader,
 * so a write would otherwise wait for one until the request timeout.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class AbandonedWritesTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final long LEASE = 7;
  private static final ByteString NAME = ByteString.copyFromUtf8("k");
  private static final String LOCK = "{\"name\":\"aw==\",\"lease\":7}";
  private static final List<String> TRANSPORTS = List.of("grpc", "grpc-java");

  /** Begins a write. Closing the result is the client's way of leaving. */
  interface Client {
    AutoCloseable begin(EmbeddedServer server) throws Exception;
  }

  private final Map<String, EmbeddedServer> servers = new TreeMap<>();
  private final HttpClient http = HttpClient.newHttpClient();

  static Stream<Arguments> entryPoints() {
    PutRequest put = PutRequest.newBuilder().setKey(NAME).build();
    LockRequest lock = LockRequest.newBuilder().setName(NAME).setLease(LEASE).build();
    CampaignRequest campaign = CampaignRequest.newBuilder().setName(NAME).setLease(LEASE).build();
    List<Named<Client>> clients =
        List.of(
            named("gRPC put", grpc(client -> client.kv().put(put))),
            named("gRPC lock", grpc(client -> client.lock().lock(lock))),
            named("gRPC campaign", grpc(client -> client.election().campaign(campaign))),
            named("gateway put", http("POST /v3/kv/put", "{\"key\":\"aw==\"}")),
            named("gateway grant", http("POST /v3/lease/grant", "{\"TTL\":60}")),
            named("gateway lock", http("POST /v3/lock/lock", LOCK)),
            named("gateway unlock", http("POST /v3/lock/unlock", "{\"key\":\"aw==\"}")),
            named("gateway campaign", http("POST /v3/election/campaign", LOCK)),
            named("gateway compaction", http("POST /v3/kv/compaction", "{\"revision\":1}")),
            named(
                "gateway member",
                http(
                    "POST /v3/cluster/member/add",
                    "{\"peerURLs\":[\"http://127.0.0.1:%d\"]}".formatted(FreePorts.next()))),
            named("/kv put", http("PUT /kv/k", "v")),
            named("/kv large put", http("PUT /kv/k", "v".repeat(500_000))),
            named("/kv put with a TTL", http("PUT /kv/k?ttl=60", "v")),
            named("/kv delete", http("DELETE /kv/k", "")),
            named("embedded client", AbandonedWritesTest::embeddedPut));
    return TRANSPORTS.stream()
        .flatMap(transport -> clients.stream().map(client -> arguments(transport, client)));
  }

  @BeforeAll
  void startWithoutMajority(@TempDir Path folder) throws Exception {
    for (String transport : TRANSPORTS) {
      EmbeddedServer server =
          EmbeddedServer.start(
              "--data-dir=" + folder.resolve(transport),
              "--transport=" + transport,
              "--backend=memory",
              "--listen-peer-urls=http://127.0.0.1:0",
              "--strict-reconfig-check=false");
      servers.put(transport, server);
      try (GrpcClient client = connect(server)) {
        client.grant(LEASE, 600);
        String absent = "http://127.0.0.1:" + FreePorts.next();
        var _ =
            client.cluster().memberAdd(MemberAddRequest.newBuilder().addPeerURLs(absent).build());
      }
    }
    for (EmbeddedServer server : servers.values()) {
      Eventually.holds("no leader", PATIENCE, () -> metric(server, "etcd_server_has_leader") == 0);
    }
  }

  @AfterAll
  void stop() {
    http.close();
    servers.values().forEach(EmbeddedServer::close);
  }

  /** An older write outlasts the abandoned one, which therefore has not simply timed out. */
  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource("entryPoints")
  void writeIsDroppedWhenItsClientLeaves(String transport, Client client) throws Exception {
    EmbeddedServer server = Objects.requireNonNull(servers.get(transport));
    awaitPending(server, 0);
    var older = server.store().lease().revoke(Caller.LOCAL, LEASE + 1).toCompletableFuture();
    try {
      try (AutoCloseable _ = client.begin(server)) {
        awaitPending(server, 2);
      }

      Eventually.holds("a dropped write", PATIENCE, () -> pending(server) < 2);
      assertThat(older).isNotDone();
    } finally {
      older.cancel(false);
    }
  }

  private static Client grpc(Consumer<GrpcClient> call) {
    return server -> {
      GrpcClient client = connect(server);
      var _ = CompletableFuture.runAsync(() -> call.accept(client), Thread::startVirtualThread);
      return client;
    };
  }

  private static Client http(String target, String body) {
    return server -> {
      Socket socket = new Socket(server.clientUrl().getHost(), server.clientUrl().getPort());
      String request =
          "%s HTTP/1.1\r\nHost: a\r\nContent-Length: %d\r\n\r\n%s"
              .formatted(target, body.length(), body);
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return socket;
    };
  }

  private static AutoCloseable embeddedPut(EmbeddedServer server) {
    CompletableFuture<?> put = server.client().async().put("k", "v");
    return () -> put.cancel(true);
  }

  private static GrpcClient connect(EmbeddedServer server) {
    return new GrpcClient(server.clientUrl().getHost(), server.clientUrl().getPort());
  }

  private void awaitPending(EmbeddedServer server, int count) throws Exception {
    Eventually.holds(count + " pending writes", PATIENCE, () -> pending(server) == count);
  }

  private double pending(EmbeddedServer server) throws Exception {
    return metric(server, "etcd_server_proposals_pending");
  }

  private double metric(EmbeddedServer server, String name) throws Exception {
    HttpRequest request = HttpRequest.newBuilder(server.clientUrl().resolve("/metrics")).build();
    return http.send(request, BodyHandlers.ofString())
        .body()
        .lines()
        .filter(line -> line.startsWith(name + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
        .findFirst()
        .orElseThrow();
  }
}
