// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.PutRequest;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests the clock and the fault injection of a test store. */
@CairnStore
@Tag("slow")
final class TestStoreTest {
  private static final long SECONDS_MAX = 60;
  private static final Bytes KEY = Bytes.utf8("key");

  @Test
  void clientsOfAllKindsSeeOneStore(TestStore store, Client etcd, URI endpoint) throws Exception {
    store.put("key", "value");

    assertThat(store.get("key")).hasValue("value");
    assertThat(await(etcd.getKVClient().get(bytes("key"))).getKvs().getFirst().getValue())
        .isEqualTo(bytes("value"));
    try (HttpClient client = HttpClient.newHttpClient()) {
      HttpRequest request = HttpRequest.newBuilder(endpoint.resolve("/kv/key")).build();
      assertThat(client.send(request, HttpResponse.BodyHandlers.ofString()).body())
          .isEqualTo("value");
    }
  }

  @Test
  void keysAreListedAndDeleted(TestStore store) {
    store.put("a/1", "one");
    store.put("a/2", "two");
    store.put("b", "other");

    store.delete("a/1");

    assertThat(store.getAll("a/")).containsExactly(java.util.Map.entry("a/2", "two"));
    assertThat(store.getAll("")).containsOnlyKeys("a/2", "b");
  }

  @Test
  void leaseExpiresWhenTheTestSaysSo(TestStore store, Client etcd) throws Exception {
    long lease = await(etcd.getLeaseClient().grant(10)).getID();
    PutOption attached = PutOption.builder().withLeaseId(lease).build();
    await(etcd.getKVClient().put(bytes("key"), bytes("value"), attached));

    store.advance(Duration.ofMillis(9_999));
    assertThat(store.get("key")).hasValue("value");

    store.advance(Duration.ofMillis(1));
    assertThat(store.get("key")).isEmpty();
    assertThat(store.seen()).anyMatch(line -> line.endsWith("has expired"));
  }

  @Test
  void allLeasesOfAnInstantExpireTogether(TestStore store) {
    int count = 600; // More than are ended in one pass.
    for (int i = 0; i < count; i++) {
      var grant = store.service().lease().grant(Caller.LOCAL, i + 1, 5).toCompletableFuture();
      var key = new PutRequest(Bytes.utf8("k" + i), Bytes.EMPTY, i + 1, false, false, false);
      var _ = grant.thenCompose(_ -> store.service().kv().put(Caller.LOCAL, key)).join();
    }

    store.advance(Duration.ofSeconds(5));

    assertThat(store.getAll("k")).isEmpty();
  }

  @Test
  void restartKeepsKeysAndEndpoints(TestStore store, Client etcd, URI endpoint) throws Exception {
    store.put("key", "value");

    store.restart();

    assertThat(store.endpoint()).isEqualTo(endpoint);
    assertThat(store.get("key")).hasValue("value");
    assertThat(await(etcd.getKVClient().get(bytes("key"))).getCount()).isEqualTo(1);
  }

  @Test
  void watchThatIsCutOffIsResumed(TestStore store, Client etcd) throws Exception {
    BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
    WatchOption notifyingWhenReady = WatchOption.builder().withCreateNotify(true).build();
    try (Watch.Watcher _ =
        etcd.getWatchClient().watch(bytes("key"), notifyingWhenReady, responses::add)) {
      assertThat(responses.poll(SECONDS_MAX, TimeUnit.SECONDS)).isNotNull();
      store.put("key", "before");
      assertThat(next(responses)).isEqualTo("before");

      store.cutWatches();
      store.put("key", "after");

      assertThat(next(responses)).isEqualTo("after");
    }
  }

  /**
   * Returns the next event's value. Skips responses without events, which a re-created watch sends
   * first.
   */
  private static String next(BlockingQueue<WatchResponse> responses) throws InterruptedException {
    WatchResponse response;
    do {
      response = responses.poll(SECONDS_MAX, TimeUnit.SECONDS);
      assertThat(response).isNotNull();
    } while (response.getEvents().isEmpty());
    return response.getEvents().getFirst().getKeyValue().getValue().toString(UTF_8);
  }

  @Test
  void slowDiskDelaysWrites(TestStore store) {
    store.slowDisk(Duration.ofMillis(30));
    long began = System.nanoTime();
    store.put("key", "value");
    assertThat(Duration.ofNanos(System.nanoTime() - began))
        .isGreaterThanOrEqualTo(Duration.ofMillis(30));
  }

  @Test
  void healingEndsAlsoTheSyncsThatHaveBegun(TestStore store) {
    store.slowDisk(Duration.ofHours(1));
    var put = store.service().kv().put(Caller.LOCAL, PutRequest.of(KEY, Bytes.EMPTY));

    store.heal();

    assertThat(put.toCompletableFuture()).succeedsWithin(Duration.ofSeconds(SECONDS_MAX));
  }

  @Test
  void timeLimitOfATestEndsItsWaiting(TestStore store) {
    store.slowDisk(Duration.ofHours(1));

    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> store.put("key", "value")).hasMessageContaining("interrupted");

    assertThat(Thread.interrupted()).isTrue();
  }

  /** The store is closed in the same way at the end of every test. */
  @Test
  void storeEndsAlsoWithAHangingDisk(@CairnStore TestStore hanging) {
    hanging.slowDisk(Duration.ofHours(1));
    var _ = hanging.service().kv().put(Caller.LOCAL, PutRequest.of(KEY, Bytes.EMPTY));

    assertThat(CompletableFuture.runAsync(hanging::close))
        .succeedsWithin(Duration.ofSeconds(SECONDS_MAX));
  }

  @Test
  @EnabledOnOs(
      value = OS.LINUX,
      disabledReason = "other systems may ignore a connection to a reserved port")
  void portOfAStoppedMemberIsNotGivenAway(@CairnStore(members = 3) TestStore store)
      throws Exception {
    List<URI> endpoints = store.endpoints();
    int port = endpoints.get(store.loseLeader() - 1).getPort();

    assertThatThrownBy(() -> bind(port)).isInstanceOf(BindException.class);
    assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), port).close())
        .isInstanceOf(ConnectException.class);

    store.close();
    bind(port);
  }

  /**
   * Binds the port. Fails if any other socket is bound to it, even a socket that is not listening.
   */
  private static void bind(int port) throws IOException {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(false);
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    }
  }

  @Test
  void memberRestartsWhileItIsCutOff(@CairnStore(members = 3) TestStore store) {
    store.partition(2);

    store.restart(2);
    store.restart();

    assertThat(store.leader()).isPositive().isNotEqualTo(2);
    store.put("key", "value");
    store.heal();
    assertThat(store.get("key")).hasValue("value");
  }

  @Test
  void leaderStaysIfNoOtherWouldHaveAMajority(@CairnStore(members = 3) TestStore store) {
    store.partition(store.leader());

    assertThatThrownBy(store::loseLeader).hasMessageContaining("no member can take over");
  }

  @Test
  void leaderIsReplaced(@CairnStore(members = 3) TestStore store) {
    store.put("key", "first");

    int former = store.loseLeader();

    assertThat(store.leader()).isPositive().isNotEqualTo(former);
    store.put("key", "second");
    assertThatThrownBy(store::loseLeader).hasMessageContaining("no member can take over");
    store.heal();
    assertThat(store.get("key")).hasValue("second");
  }

  @Test
  void largerSideOfAPartitionGoesOn(@CairnStore(members = 3) TestStore store) {
    int former = store.leader();

    store.partition(former);

    assertThat(store.leader()).isPositive().isNotEqualTo(former);
    store.put("key", "value");
    store.heal();
    assertThat(store.get("key")).hasValue("value");
  }

  @Test
  void leasesSurviveTheLossOfTheLeader(@CairnStore(members = 3) TestStore store) {
    var _ = store.service().lease().grant(Caller.LOCAL, 7, 10).toCompletableFuture().join();
    var attached = new PutRequest(Bytes.utf8("key"), Bytes.EMPTY, 7, false, false, false);
    var _ = store.service().kv().put(Caller.LOCAL, attached).toCompletableFuture().join();

    var _ = store.loseLeader();

    assertThat(store.get("key")).isPresent();
    store.advance(Duration.ofSeconds(12));
    assertThat(store.get("key")).isEmpty();
  }

  @Test
  void otherNumbersOfMembersAreRefused() {
    assertThatThrownBy(() -> TestStore.start(2)).hasMessageContaining("1, 3 or 5 members, not '2'");
  }

  private static <R> R await(CompletableFuture<R> answer) throws Exception {
    return answer.get(SECONDS_MAX, TimeUnit.SECONDS);
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }
}
