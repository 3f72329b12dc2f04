// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.junit.CairnStore;
import io.cairn.junit.TestStore;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.store.WatchStream;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.sdk.testing.junit5.OpenTelemetryExtension;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What a connected client does after each kind of failure. */
@CairnStore
final class ConnectionIT {
  @RegisterExtension
  static final OpenTelemetryExtension TELEMETRY = OpenTelemetryExtension.create();

  private static final Duration SHORT = Duration.ofSeconds(2);
  private static final Duration LONG = Duration.ofMinutes(1);

  @Test
  void writeWhoseResponseIsLostIsNotRepeated(URI url, CairnClient local) throws IOException {
    try (Relay relay = new Relay(url);
        CairnClient cairn = builder(relay.url()).connect()) {
      relay.loseResponses();
      var write = cairn.async().put("k", "v");
      Await.until(() -> local.get("k").isPresent());

      relay.breakConnections();

      assertThatThrownBy(write::join).hasCauseInstanceOf(OutcomeUnknownException.class);
      assertThat(cairn.get("k").map(Entry::version)).hasValue(1L);
    }
  }

  @Test
  void readsAndWatchesLeaveASilentConnection(URI url, CairnClient local) throws IOException {
    try (Relay relay = new Relay(url);
        CairnClient cairn = builder(relay.url()).connect()) {
      List<Long> seen = new CopyOnWriteArrayList<>();
      Watch watch = cairn.watch(Keys.all(), change -> seen.add(change.revision()));
      long before = cairn.put("k", "1");
      watch.sync();

      relay.loseResponses();
      long during = local.put("k", "2");

      assertThat(cairn.atomically(Op.get("k")).revision()).isEqualTo(during);
      watch.sync();
      assertThat(seen).containsExactly(before, during);
    }
  }

  @Test
  void unreadEventsOfABrokenConnectionAreReleased(URI url, CairnClient local) throws Exception {

    long threshold = pinnedBytes() + (256 << 10);
    try (Relay relay = new Relay(url);
        CairnClient cairn = builder(relay.url()).connect()) {
      WatchStream unread = cairn.store().watch().open(Caller.LOCAL, () -> {});
      unread.create(WatchRequest.of(KeyRange.ALL, 0));
      Await.until(() -> unread.next() != null);
      IntStream.range(0, 20).forEach(_ -> local.put("k", "x".repeat(100_000)));
      Await.until(() -> pinnedBytes() > threshold);
      relay.breakConnections();
      assertThat(cairn.get("absent")).isEmpty();

      unread.close();

      Await.until(() -> pinnedBytes() < threshold);
    }
  }

  @Test
  void idleWatchLeavesAMemberThatIsCutOff(@CairnStore(members = 3) TestStore store) {
    String urls = store.endpoints().stream().map(URI::toString).collect(Collectors.joining(","));
    try (CairnClient cairn = builder(urls).connect()) {
      CompletableFuture<Change> seen = new CompletableFuture<>();
      var _ = cairn.watch(Keys.all(), seen::complete);
      int used =
          IntStream.rangeClosed(1, 3)
              .filter(i -> memberOf(store.newClient(i)) == memberOf(cairn))
              .findFirst()
              .orElseThrow();

      store.partition(used);
      store.newClient(used % 3 + 1).put("k", "v");

      assertThat(seen).succeedsWithin(LONG);
    }
  }

  @Test
  void silentMemberDoesNotHideTheOthersBehindOneEndpoint(URI url) throws IOException {
    try (Relay balancer = new Relay(url)) {
      balancer.loseResponsesOfNextConnection();

      // The probe of the first connection would give up after 10 seconds.
      builder(balancer.url()).connectTimeout(Duration.ofMillis(9900)).connect().close();
    }
  }

  @Test
  void storeThatHasLostRevisionsIsNoticed(URI url, CairnClient local) throws IOException {
    try (TestStore restored = TestStore.start();
        Relay relay = new Relay(url);
        CairnClient cairn = builder(relay.url()).connect()) {
      restored.put("k", "restored");
      local.put("k", "original");
      local.put("lost", "");
      Lock lock = cairn.lock("l", LocksContract.TTL);
      Watch watch = cairn.watch(Keys.all(), _ -> {});
      Mirror mirror = cairn.mirror(Keys.all());

      relay.switchTo(restored.endpoint());

      assertThat(watch.ended())
          .failsWithin(LONG)
          .withThrowableThat()
          .withMessageContaining("has gone back from revision 4 to 2");
      assertThat(lock.lost()).succeedsWithin(LONG);
      Await.until(() -> mirror.get("lost").isEmpty());
      restored.put("new", "");
      mirror.sync();
      assertThat(mirror.toMap()).isEqualTo(Map.of("k", "restored", "new", ""));
    }
  }

  @Test
  void requestsWaitThroughAnOutageUntilTheirDeadline(URI url) throws IOException {
    try (Relay relay = new Relay(url);
        CairnClient cairn = builder(relay.url()).connect()) {
      Lease old = cairn.lease(SHORT);
      relay.beginOutage();
      var write = cairn.async().put("k", "v");
      var cancelled = cairn.async().put("cancelled", "v");
      var lease = cairn.async().call(client -> client.lease(SHORT));

      old.lost().join();
      cancelled.cancel(true);
      assertThatThrownBy(builder(relay.url()).timeout(SHORT)::connect)
          .hasMessageContaining(relay.url());
      relay.endOutage();

      assertThat(lease.join().isAlive())
          .as("a lease whose grant waited longer than its TTL")
          .isTrue();
      long revision = write.join();
      assertThat(cairn.list(Keys.all()))
          .extracting(Entry::createRevision)
          .containsExactly(revision);
    }
  }

  @Test
  void writeThatWasNeverSentHasAKnownOutcome(URI url) throws IOException {
    try (Relay relay = new Relay(url);
        CairnClient cairn = builder(relay.url()).timeout(SHORT).connectTimeout(LONG).connect()) {
      var _ = cairn.mirror(Keys.all()); // Its watch notices the outage at once.
      relay.beginOutage();

      assertThatThrownBy(() -> cairn.put("k", "v"))
          .isExactlyInstanceOf(CairnException.class)
          .hasFieldOrPropertyWithValue("retryable", true);
    }
  }

  @Test
  void wrongAddressesAreExplainedAndSkipped(URI url) throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      String wrong =
          String.join(
              ",",
              RemoteSuite.freeUrl(),
              "127.0.0.1:" + silent.getLocalPort(),
              "https://" + url.getAuthority());

      builder(wrong + "," + url).connect().close();

      assertThatThrownBy(builder(wrong).timeout(SHORT)::connect)
          .hasMessageContainingAll("refused", "in time", "TLS")
          .hasMessageNotContaining("\n");
    }
  }

  @Test
  void requestIsTracedInTheCallersContext(URI url) {
    OpenTelemetry telemetry = TELEMETRY.getOpenTelemetry();
    Span parent = telemetry.getTracer("test").spanBuilder("parent").startSpan();

    try (CairnClient cairn = builder(url.toString()).openTelemetry(telemetry).connect();
        var _ = parent.makeCurrent()) {
      cairn.async().put("secret", "secret").join();
    }

    assertThat(TELEMETRY.getSpans())
        .filteredOn(span -> span.getParentSpanContext().equals(parent.getSpanContext()))
        .singleElement()
        .asString()
        .contains("etcdserverpb.KV/Put")
        .doesNotContain("secret");
    assertThat(TELEMETRY.getMetrics())
        .anyMatch(metric -> metric.getName().equals("db.client.operation.duration"));
  }

  @Test
  void revisionIsDeliveredWholeIfItsStreamBreaksBetweenFragments(URI url, CairnClient local)
      throws IOException {
    IntStream.range(0, 24).forEach(i -> local.put("k/" + i, new byte[1_000_000]));
    try (Relay relay = new Relay(url);
        CairnClient cairn = builder(relay.url()).connect()) {
      List<Boolean> ends = new CopyOnWriteArrayList<>();
      Watch watch = cairn.watch(Keys.all(), change -> ends.add(change.endsRevision()));
      relay.breakAfterResponses(20 << 20);

      local.delete(Keys.all());
      watch.sync();

      assertThat(ends).hasSize(24).containsOnlyOnce(true).endsWith(true);
    }
  }

  @Test
  void waiterKeepsItsPlaceWhenItsConnectionBreaks(URI url, CairnClient local) throws IOException {
    try (Relay relay = new Relay(url);
        CairnClient cairn = builder(relay.url()).connect()) {
      Lock held = local.lock("l", LocksContract.TTL);
      var waiter = LocksContract.queue(cairn, 2);
      var _ = LocksContract.queue(local, 3);

      relay.beginOutage();
      relay.endOutage();
      held.close();

      assertThat(waiter).succeedsWithin(LONG).returns(held.fencingToken() + 1, Lock::fencingToken);
    }
  }

  @Test
  void registrationReturnsAfterAnOutage(URI url, CairnClient local) throws Exception {
    try (Relay relay = new Relay(url);
        CairnClient cairn = builder(relay.url()).connect()) {
      BlockingQueue<Boolean> notices = new LinkedBlockingQueue<>();
      var _ = cairn.register("k", "v", SHORT, notices::add);
      long first = local.get("k").orElseThrow().lease();

      relay.beginOutage();
      assertThat(notices.take()).isFalse();
      relay.endOutage();

      assertThat(notices.take()).isTrue();
      Await.until(() -> local.get("k").filter(entry -> entry.lease() != first).isPresent());
    }
  }

  @Test
  @Tag("soak")
  void pageThatTheLinkCannotCarryInTimeShrinks(URI url, CairnClient local) throws IOException {
    IntStream.range(0, 32).forEach(i -> local.put("k/" + i, new byte[125_000]));
    try (Relay relay = new Relay(url);
        CairnClient cairn =
            builder(relay.url()).timeout(Duration.ofSeconds(6)).connectTimeout(LONG).connect()) {
      relay.throttle();

      assertThat(cairn.list(Keys.all()).iterator().next().key()).isEqualTo("k/0");
    }
  }

  @Test
  @Tag("soak")
  void waitsForAStuckListenerEnd(URI url, CairnClient local) {
    CompletableFuture<Void> released = new CompletableFuture<>();
    try (CairnClient cairn =
        builder(url.toString()).timeout(Duration.ofSeconds(4)).connectTimeout(LONG).connect()) {
      Watch watch = cairn.watch(Keys.all(), _ -> released.join());
      local.put("k", "v");

      assertThatThrownBy(watch::sync)
          .isInstanceOf(CairnException.class)
          .hasMessageContaining("listener");
      watch.close();

      assertThat(watch.ended()).isNotDone();
      released.complete(null);
      assertThat(watch.ended()).succeedsWithin(LONG);
    }
  }

  /** The bytes that the client's Netty holds. Its classes have other names in the jar. */
  private static long pinnedBytes() {
    try {
      String grpc =
          Class.forName("io.cairn.client.remote.Link")
              .getDeclaredField("channel")
              .getType()
              .getPackageName();
      var find =
          Class.forName(grpc + ".netty.Utils")
              .getDeclaredMethod("getByteBufAllocator", boolean.class);
      find.setAccessible(true);
      Object buffers = find.invoke(null, false);
      return (long) buffers.getClass().getMethod("pinnedDirectMemory").invoke(buffers);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("gRPC has changed", e);
    }
  }

  private static long memberOf(CairnClient cairn) {
    return cairn
        .store()
        .maintenance()
        .status(Caller.LOCAL)
        .toCompletableFuture()
        .join()
        .header()
        .memberId();
  }

  private static ClientBuilder builder(String urls) {
    return CairnClient.builder().endpoints(urls).timeout(LONG);
  }
}
