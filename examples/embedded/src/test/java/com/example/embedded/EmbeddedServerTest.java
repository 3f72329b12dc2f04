// SPDX-License-Identifier: Apache-2.0
package com.example.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.KVGrpc;
import io.cairn.client.Lock;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.KeyWatch;
import io.cairn.distribution.StartException;
import io.cairn.distribution.config.ConfigException;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EmbeddedServerTest {
  private static final long SECONDS_MAX = 60;

  @TempDir Path data;

  @Test
  void exampleGetsBackWhatItPuts() throws Exception {
    assertThat(Greeting.putAndGet(data, "hello")).isEqualTo("hello");
  }

  @Test
  void clientsReachEachStoreOfOneProcessAtItsUrl() throws Exception {
    try (EmbeddedServer one = start("one");
        EmbeddedServer two = start("two")) {
      put(one, "in one");
      put(two, "in two");

      assertThat(getOverTheNetwork(one)).isEqualTo("in one");
      assertThat(getOverTheNetwork(two)).isEqualTo("in two");
    }
  }

  @Test
  void storeInMemoryBeginsEmptyAtEachStart() throws Exception {
    try (EmbeddedServer server = start("one")) {
      put(server, "forgotten");
    }

    try (EmbeddedServer server = start("one")) {
      var all = RangeRequest.of(KeyRange.ALL);
      var found = server.store().kv().range(Caller.LOCAL, all).toCompletableFuture().join();

      assertThat(found.count()).isZero();
      assertThat(found.header().revision()).isEqualTo(1);
    }
  }

  @Test
  void directoryOfARunningStoreIsRefused() throws Exception {
    try (EmbeddedServer _ = start("one")) {
      assertThatThrownBy(() -> start("one"))
          .isInstanceOf(StartException.class)
          .hasMessageContaining(data.resolve("one").toString());
    }
  }

  @Test
  void listenerHearsEveryChangeOfItsKeysInOrder() throws Exception {
    BlockingQueue<KeyWatch.Change> changes = new LinkedBlockingQueue<>();
    KeyWatch watch;
    try (EmbeddedServer server = start("one")) {
      watch = server.watch(KeyRange.single(Bytes.utf8("key")), changes::add);
      put(server, "first");
      put(server, "second");

      assertThat(next(changes).kv().value().toUtf8()).isEqualTo("first");
      assertThat(next(changes).kv().value().toUtf8()).isEqualTo("second");
    }

    assertThat(watch.ended().toCompletableFuture()).isCompleted();
  }

  @Test
  void watchEndsWithWhatItsListenerThrows() throws Exception {
    try (EmbeddedServer server = start("one")) {
      KeyWatch watch =
          server.watch(
              KeyRange.ALL,
              _ -> {
                throw new IllegalStateException("listener's own");
              });
      put(server, "value");

      assertThat(watch.ended().toCompletableFuture())
          .failsWithin(SECONDS_MAX, TimeUnit.SECONDS)
          .withThrowableThat()
          .withMessageContaining("listener's own");
    }
  }

  private static KeyWatch.Change next(BlockingQueue<KeyWatch.Change> changes) throws Exception {
    KeyWatch.Change change = changes.poll(SECONDS_MAX, TimeUnit.SECONDS);
    assertThat(change).isNotNull();
    return change;
  }

  @Test
  void serverLeavesTheSettingsOfItsJvmAlone() throws Exception {
    Set<String> before = System.getProperties().stringPropertyNames();

    EmbeddedServer.start("--data-dir=" + data, "--backend=sqlite", "--log-level=error").close();

    assertThat(System.getProperties().stringPropertyNames())
        .filteredOn(name -> !name.equals("user.timezone")) // The JDK sets it on first use.
        .isSubsetOf(before);
    assertThat(Security.getProperty("networkaddress.cache.ttl")).isNull();
  }

  @Test
  void closingTheServerTellsTheHolderOfALock() throws Exception {
    Lock lock;
    try (EmbeddedServer server = start("one")) {
      lock = server.client().lock("job", Duration.ofHours(1));
    }

    assertThat(lock.isHeld()).isFalse();
    assertThat(lock.lost()).succeedsWithin(SECONDS_MAX, TimeUnit.SECONDS);
  }

  @Test
  void unknownOptionIsRefusedByName() {
    assertThatThrownBy(() -> EmbeddedServer.start("--data-folder=x"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("data-folder");
  }

  private EmbeddedServer start(String folder) throws StartException {
    return EmbeddedServer.start(
        "--data-dir=" + data.resolve(folder), "--backend=memory", "--log-outputs=/dev/null");
  }

  private static void put(EmbeddedServer server, String value) {
    server
        .store()
        .kv()
        .put(Caller.LOCAL, PutRequest.of(Bytes.utf8("key"), Bytes.utf8(value)))
        .toCompletableFuture()
        .join();
  }

  private static String getOverTheNetwork(EmbeddedServer server) {
    ManagedChannel channel =
        NettyChannelBuilder.forTarget(server.clientUrl().getAuthority()).usePlaintext().build();
    try {
      var request =
          io.cairn.apiprotos.etcdserverpb.RangeRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("key"))
              .build();
      return KVGrpc.newBlockingStub(channel)
          .withDeadlineAfter(SECONDS_MAX, TimeUnit.SECONDS)
          .range(request)
          .getKvs(0)
          .getValue()
          .toStringUtf8();
    } finally {
      channel.shutdownNow();
    }
  }
}
