// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.cairn.conformancetests.report.Remark;
import io.cairn.conformancetests.report.TestsRule;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.PutResult;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.transport.Transport;
import io.cairn.spi.transport.TransportOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the contract of {@code io.cairn.spi.transport} for a transport of any protocol. The fixture
 * supplies the client. Watches are not tested.
 */
public abstract class ClientTransportConformance extends TransportSuite {
  private final List<ClientTransportFixture.Client> clients = new ArrayList<>();

  /** Called by a transport's test class. */
  protected ClientTransportConformance() {
    this(TIMEOUT);
  }

  ClientTransportConformance(Duration timeout) {
    super(timeout);
  }

  @Override
  protected abstract ClientTransportFixture fixture();

  @AfterEach
  final void closeClients() throws IOException {
    for (ClientTransportFixture.Client client : clients) {
      client.close();
    }
  }

  @Test
  @TestsRule(TransportRules.T1)
  final void requestsReachTheStoreAndResultsTheClient() throws Exception {
    ClientTransportFixture.Client client = connect(start(transport(), TransportOptions.DEFAULT));

    assertThat(put(client, "v")).succeedsWithin(timeout);
    assertThat(inBackground(() -> client.get("k")))
        .succeedsWithin(timeout)
        .isEqualTo(Optional.empty());
    store.onRange(_ ->
        StubStore.done(
            new RangeResult(
                StubStore.HEADER, List.of(StubStore.encoded("k", "stored")), false, 1)));
    assertThat(inBackground(() -> client.get("k")))
        .succeedsWithin(timeout)
        .isEqualTo(Optional.of("stored"));

    assertThat(store.nextAsked().request())
        .isInstanceOfSatisfying(
            PutRequest.class,
            put ->
                assertThat(List.of(put.key(), put.value()))
                    .containsExactly(Bytes.utf8("k"), Bytes.utf8("v")));
    assertThat(store.nextAsked().request())
        .isInstanceOfSatisfying(
            RangeRequest.class,
            range -> assertThat(range.range()).isEqualTo(KeyRange.single(Bytes.utf8("k"))));
  }

  @Test
  @TestsRule(TransportRules.T1)
  final void aRefusalOfTheStoreReachesTheClient(TestReporter reporter) throws Exception {
    Remark.CAVEAT.publish(reporter, "the fixture's client tested only puts and single-key reads");
    store.onPut(_ -> CompletableFuture.failedFuture(new StoreException(new Reason.NoSpace())));

    store.onRange(
        _ -> CompletableFuture.failedFuture(new StoreException(new Reason.PermissionDenied())));
    InetSocketAddress address = start(transport(), TransportOptions.DEFAULT);
    ClientTransportFixture.Client reader = connect(address);

    assertFails("a put that the store refuses", put(connect(address), "v"));
    assertFails("a get that the store refuses", inBackground(() -> reader.get("k")));

    for (StubStore.Asked asked : List.of(store.nextAsked(), store.nextAsked())) {
      assertThat(asked.caller())
          .as("the caller of %s; Caller.LOCAL bypasses access control", asked.request())
          .isNotSameAs(Caller.LOCAL);
    }
  }

  @Test
  @TestsRule(TransportRules.T1)
  final void keysAndValuesStayAsTheyAre(TestReporter reporter) throws Exception {
    ClientTransportFixture.Client client = connect(start(transport(), TransportOptions.DEFAULT));
    for (String text : List.of("aB", "007", "null", "Ab1".repeat(80))) {
      assertThat(
              inBackground(() -> {
                client.put(text, text);
                return text;
              }))
          .succeedsWithin(timeout);
      assertThat(store.nextAsked().request())
          .isInstanceOfSatisfying(
              PutRequest.class,
              put -> assertThat(List.of(put.key(), put.value())).containsOnly(Bytes.utf8(text)));
      // The store has another value than was put, as after the write of another client.
      assertThat(read(client, text, text + "2"))
          .succeedsWithin(timeout)
          .isEqualTo(Optional.of(text + "2"));
      assertThat(store.nextAsked().request())
          .isInstanceOfSatisfying(
              RangeRequest.class,
              range -> assertThat(range.range()).isEqualTo(KeyRange.single(Bytes.utf8(text))));
    }
    // Not every protocol can express an empty value.
    if (catchThrowable(
            () ->
                assertThat(read(client, "k", ""))
                    .succeedsWithin(timeout)
                    .isEqualTo(Optional.of("")))
        != null) {
      Remark.CAVEAT.publish(reporter, "the client cannot read a key whose value is empty");
    }
  }

  @Test
  @TestsRule(TransportRules.T1)
  final void aLoginHoldsForItsOwnConnectionOnly(TestReporter reporter) throws Exception {
    InetSocketAddress address = start(transport(), TransportOptions.DEFAULT);
    ClientTransportFixture.Client earlier = connect(address);
    ClientTransportFixture.Client ann = connect(address);
    if (!logIn(ann, "ann")) {
      Remark.CAVEAT.publish(
          reporter, "credentials were not tested, because the fixture's client lacks logIn");
      return;
    }
    ClientTransportFixture.Client bob = connect(address);
    assertThat(logIn(bob, "bob")).isTrue();

    assertToken(ann, "token-of-ann");
    assertToken(bob, "token-of-bob");
    assertToken(earlier, null);
    ann.close();
    ClientTransportFixture.Client later = connect(address);
    assertToken(later, null);
    // A protocol may check the password only with the next request.
    assertFails(
        "a login of bob with a wrong password, after one with the right password",
        inBackground(() -> later.logIn("bob", "wrong") && later.get("k").isEmpty()));
  }

  @Test
  @TestsRule(TransportRules.T1)
  final void overlappingCallsGetTheirOwnResults() throws Exception {
    Map<Bytes, CompletableFuture<RangeResult>> responses =
        Map.of(
            Bytes.utf8("a"), new CompletableFuture<>(), Bytes.utf8("b"), new CompletableFuture<>());
    store.onRange(request -> Objects.requireNonNull(responses.get(request.range().key())));
    InetSocketAddress address = start(transport(), TransportOptions.DEFAULT);
    SequencedMap<String, Future<Optional<String>>> calls = new LinkedHashMap<>();
    for (String key : List.of("a", "b")) {
      ClientTransportFixture.Client client = connect(address);
      calls.put(key, inBackground(() -> client.get(key)));
      store.nextAsked();
    }

    calls
        .reversed()
        .forEach((key, call) -> {
          Objects.requireNonNull(responses.get(Bytes.utf8(key)))
              .complete(
                  new RangeResult(
                      StubStore.HEADER, List.of(StubStore.encoded(key, key + "1")), false, 1));
          assertThat(call)
              .as("the read of '%s' on its own connection", key)
              .succeedsWithin(timeout)
              .isEqualTo(Optional.of(key + "1"));
        });
  }

  @Test
  @TestsRule(TransportRules.T2)
  final void everyAddressIsServed() throws Exception {
    List<InetSocketAddress> bound = bind(true, anyPort(), anyPort());

    assertThat(bound).hasSize(2).doesNotHaveDuplicates();
    for (InetSocketAddress address : bound) {
      assertThat(put(connect(address), "v")).succeedsWithin(timeout);
    }
  }

  @Test
  @TestsRule(TransportRules.T3)
  final void drainWaitsForRunningCallsAndTakesNoNewOnes() throws Exception {
    CompletableFuture<PutResult> response = new CompletableFuture<>();
    store.onPut(_ -> response);
    Transport transport = transport();
    InetSocketAddress address = start(transport, TransportOptions.DEFAULT);
    Future<?> call = put(connect(address), "v");
    store.nextAsked();

    Thread draining = Thread.ofPlatform().start(() -> transport.drain(10 * timeout.toMillis()));
    boolean returnedEarly = draining.join(Duration.ofMillis(200));
    response.complete(new PutResult(StubStore.HEADER, null));

    assertThat(returnedEarly).as("drain returns while a call is in flight").isFalse();
    assertThat(call).succeedsWithin(timeout);
    assertThat(draining.join(timeout)).as("drain returns").isTrue();
    assertFails(
        "a call after drain",
        inBackground(() -> {
          try (ClientTransportFixture.Client late = fixture().connect(address)) {
            return late.get("k");
          }
        }));
    assertThat(store.isUndisturbed()).isTrue();
  }

  @Test
  @TestsRule(TransportRules.T3)
  final void drainDoesNotWaitForeverAndStopEndsWhatIsLeft() throws Exception {
    store.onPut(_ -> new CompletableFuture<>());
    Transport transport = transport();
    InetSocketAddress address = start(transport, TransportOptions.DEFAULT);
    Future<?> call = put(connect(address), "v");
    store.nextAsked();

    boolean returned = Thread.ofPlatform().start(() -> transport.drain(100)).join(timeout);
    transport.stop();

    assertThat(returned).as("drain returns").isTrue();
    assertFails("a call that is in flight at stop", call);
    assertFree(address);
  }

  @TestsRule(TransportRules.T4)
  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  final void malformedInputAffectsNoOtherClient(long seed) throws Exception {
    InetSocketAddress address = start(transport(), TransportOptions.DEFAULT);
    ClientTransportFixture.Client other = connect(address);
    SplittableRandom random = new SplittableRandom(seed);

    for (int i = 0; i < 20; i++) {
      byte[] noise = new byte[1 + random.nextInt(20_000)];
      random.nextBytes(noise);
      try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
        try {
          socket.getOutputStream().write(noise);
        } catch (IOException e) {
          // The transport may close this connection at the first malformed byte.
        }
        assertThat(put(other, "v")).succeedsWithin(timeout);
      }
    }
  }

  @Test
  @TestsRule(TransportRules.T4)
  final void aRequestBeyondTheLimitNeverReachesTheStore() throws Exception {
    InetSocketAddress address = start(transport(), SMALL);
    int limit = SMALL.requestBytesMax() + TransportOptions.FRAMING_BYTES;

    assertFails("a put above the size limit", put(connect(address), "x".repeat(limit + 1)));

    assertThat(store.isUndisturbed()).isTrue();
    assertThat(put(connect(address), "x".repeat(SMALL.requestBytesMax() / 2)))
        .succeedsWithin(timeout);
  }

  private ClientTransportFixture.Client connect(InetSocketAddress address) throws IOException {
    ClientTransportFixture.Client client = fixture().connect(address);
    clients.add(client);
    return client;
  }

  private Future<Optional<String>> read(
      ClientTransportFixture.Client client, String key, String stored) {
    store.onRange(_ ->
        StubStore.done(
            new RangeResult(StubStore.HEADER, List.of(StubStore.encoded(key, stored)), false, 1)));
    return inBackground(() -> client.get(key));
  }

  private boolean logIn(ClientTransportFixture.Client client, String user) throws Exception {
    return inBackground(() -> client.logIn(user, StubStore.PASSWORD))
        .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void assertToken(ClientTransportFixture.Client client, @Nullable String token)
      throws InterruptedException {
    assertThat(put(client, "v")).succeedsWithin(timeout);
    assertThat(inBackground(() -> client.get("k"))).succeedsWithin(timeout);
    for (StubStore.Asked asked : List.of(store.nextAsked(), store.nextAsked())) {
      assertThat(asked.caller().token())
          .as(
              "the token of %s, when ann and bob have each logged in on one connection",
              asked.request())
          .isEqualTo(token);
    }
  }

  private void assertFails(String what, Future<?> call) {
    assertThatThrownBy(
            () -> call.get(timeout.toMillis(), TimeUnit.MILLISECONDS), "%s must fail", what)
        .isInstanceOf(ExecutionException.class);
  }

  private static Future<String> put(ClientTransportFixture.Client client, String value) {
    return inBackground(() -> {
      client.put("k", value);
      return "acknowledged";
    });
  }

  /**
   * Runs a call in the background, so that a hanging call fails its test instead of blocking the
   * run.
   */
  private static <R> Future<R> inBackground(Callable<R> call) {
    FutureTask<R> task = new FutureTask<>(call);
    Thread.ofPlatform().daemon().start(task);
    return task;
  }
}
