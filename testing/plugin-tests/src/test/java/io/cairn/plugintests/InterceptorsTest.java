// SPDX-License-Identifier: Apache-2.0
package io.cairn.plugintests;

import static io.cairn.plugintests.PluginServer.await;
import static io.cairn.plugintests.PluginServer.caller;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.cairn.distribution.StartException;
import io.cairn.environment.JsonEventLog;
import io.cairn.internal.coordination.Locks;
import io.cairn.kernel.Kernel;
import io.cairn.spi.auth.Requester;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.interceptor.Interceptor;
import io.cairn.spi.interceptor.InterceptorPlugin;
import io.cairn.spi.interceptor.Request;
import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.memory.MemoryAccount;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KvService;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.Refusal;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.store.WatchStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The server keeps the rules I5 to I8. */
@Tag("slow")
final class InterceptorsTest {
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final Caller CLIENT = caller(null);
  private static final PutRequest PUT = PutRequest.of(Bytes.utf8("/ann/a"), Bytes.EMPTY);

  private final List<Request> seen = new CopyOnWriteArrayList<>();
  private final ClientMemory memory =
      new ClientMemory(
          1 << 20,
          () -> 0,
          new JsonEventLog(List.of(), EventLog.Level.FATAL, JsonEventLog.Form.CONSOLE));

  @TempDir Path directory;

  @Test
  void withoutInterceptorsClientsGetTheKernelItself() throws Exception {
    try (PluginServer server = start()) {
      assertThat(server.store()).isInstanceOf(Kernel.class);
    }
  }

  @Test
  void interceptorsRunByOrderAndNameUntilOneRefuses() throws Exception {
    List<String> calls = new CopyOnWriteArrayList<>();
    try (PluginServer server =
        start(
            new Given("a", 2, LONG, _ -> calls.add("a")),
            new Given("b", 1, LONG, this::refuse),
            new Given("d", 0, LONG, _ -> calls.add("d")),
            new Given("c", 0, LONG, _ -> calls.add("c")),
            new Given("e", -1, LONG, _ -> calls.add("e")))) {
      assertThat(server.http("PUT", "/kv/a", "")).isEqualTo("403 cairn: refused: no");
    }

    assertThat(calls).containsExactly("e", "c", "d");
  }

  @Test
  void onlyAuthenticatedRequestsArePresented() throws Exception {
    try (PluginServer server = start(new Given("spy", 0, LONG, seen::add))) {
      String token = server.enableUsers();

      assertThat(server.http("PUT", "/kv//ann/a", "")).startsWith("400");
      assertThat(server.http("PUT", "/kv//ann/a", "", "Authorization", "wrong")).startsWith("401");
      assertThat(seen).isEmpty();
      var _ =
          await(
              server
                  .store()
                  .kv()
                  .put(new Caller(token, "app", false, false, Caller.Call.ENDLESS), PUT));
      var _ = await(server.store().kv().put(Caller.LOCAL, PUT));

      assertThat(seen)
          .map(Request::requester)
          .containsExactly(
              new Requester("ann", List.of("shop"), false, "app", "", false),
              new Requester("root", List.of("root"), true, "", "", true));
      assertThat(server.http("PUT", "/kv//bob/a", "", "Authorization", token)).startsWith("403");
      assertThat(seen.getLast().requester().address()).startsWith("127.0.0.1:");
    }
  }

  @Test
  void refusingEverythingLeavesProbesRenewalsAndAdministration() throws Exception {
    Path audit = directory.resolve("audit");
    try (var server =
        new PluginServer(
            directory, List.of(new Given("all", 0, LONG, this::refuse)), "--audit-log=" + audit)) {
      KvService kv = server.store().kv();
      LeaseService leases = server.store().lease();
      RangeRequest all = RangeRequest.of(KeyRange.ALL);

      for (CompletionStage<?> result :
          List.of(
              kv.range(CLIENT, all),
              kv.rangeOfAnyLength(CLIENT, all),
              kv.rangeStream(CLIENT, all),
              kv.put(CLIENT, PUT),
              kv.delete(CLIENT, new DeleteRequest(KeyRange.ALL, false)),
              leases.grant(CLIENT, 0, 5),
              leases.revoke(CLIENT, 1),
              leases.timeToLive(CLIENT, 1, true),
              leases.list(CLIENT))) {
        assertRefused(result, Refusal.PERMISSION_DENIED);
      }
      assertThat(server.http("POST", "/v3/kv/compaction", "{}")).startsWith("403");

      assertThat(server.http("GET", "/readyz", "")).isEqualTo("200 ok");
      assertThat(await(leases.keepAlive(CLIENT, 1)).id()).isEqualTo(1);
      assertThat(await(server.store().cluster().list(CLIENT, true)).members()).hasSize(1);
      assertThat(seen).hasSize(10);
    }
    assertThat(audit).content().contains("Compact", "cairn: refused: no");
  }

  @Test
  void exceptionReachesTheLogButNotTheClient() throws Exception {
    try (PluginServer server =
        start(
            new Given(
                "buggy",
                0,
                LONG,
                request -> {
                  if (!request.puts().isEmpty()) {
                    throw new NoClassDefFoundError("private-detail");
                  }
                }))) {
      assertThat(server.http("PUT", "/kv/a", ""))
          .startsWith("500")
          .contains("'buggy'")
          .doesNotContain("private-detail");
      assertThat(server.http("GET", "/kv/a", "")).startsWith("404");
      assertThat(server.http("GET", "/metrics", "").lines())
          .anyMatch(line -> line.matches("cairn_plugin_calls_total.*\"failed\".* 1"));
    }
    assertThat(directory.resolve("log")).content().contains("private-detail");
  }

  @Test
  void hangingCheckIsRefusedEvenIfItReturnsLater() throws Exception {
    CountDownLatch entered = new CountDownLatch(1);
    CountDownLatch interrupted = new CountDownLatch(1);
    try (PluginServer server =
        start(
            new Given(
                "stuck",
                0,
                Duration.ofSeconds(1),
                _ -> {
                  entered.countDown();
                  try {
                    new CountDownLatch(1).await();
                  } catch (InterruptedException e) {
                    interrupted.countDown();
                  }
                }))) {
      // A request may also time out before a worker takes it.
      do {
        assertRefused(server.store().kv().put(CLIENT, PUT), Refusal.UNAVAILABLE);
      } while (entered.getCount() > 0);

      interrupted.await();
      assertThat(
              await(server.store().kv().range(Caller.LOCAL, RangeRequest.of(KeyRange.ALL))).kvs())
          .isEmpty();
    }
  }

  @Test
  void queueIsBoundedAndAStopFailsTheQueuedRequests() throws Exception {
    List<CompletableFuture<?>> results = new ArrayList<>();
    try (PluginServer server =
        start(new Given("stuck", 0, LONG, _ -> new CountDownLatch(1).await()))) {
      for (int i = 0; i < 17_000; i++) {
        results.add(server.store().kv().put(CLIENT, PUT).toCompletableFuture());
      }

      assertThat(results.get(16_000)).isNotDone();
      assertThat(results.getLast()).isCompletedExceptionally();
    }
    assertRefused(results.get(16_000), Refusal.UNAVAILABLE);
  }

  @Test
  void watchResponsesKeepTheirOrderAndEventsFlowDuringACheck() throws Exception {
    CountDownLatch release = new CountDownLatch(1);
    Semaphore wakes = new Semaphore(0);
    Interceptor policy =
        request -> {
          if (request.reads().contains(KeyRange.single(Bytes.utf8("secret")))) {
            release.await();
            refuse(request);
          }
        };
    try (PluginServer server = start(new Given("policy", 0, LONG, policy));
        WatchStream stream = server.store().watch().open(CLIENT, wakes::release)) {
      stream.create(watch("a", 1));
      stream.create(watch("secret", 2));
      stream.create(watch("b", 3));
      stream.cancel(3);

      assertThat(next(stream, wakes)).isInstanceOf(WatchMessage.Created.class);
      server.embedded.client().put("a", "");
      assertThat(next(stream, wakes)).isInstanceOf(WatchMessage.Events.class);
      release.countDown();
      assertThat(((WatchMessage.Refused) next(stream, wakes)).reason())
          .isEqualTo(new Reason.Refused(Refusal.PERMISSION_DENIED, "no"));
      assertThat(((WatchMessage.Created) next(stream, wakes)).watchId()).isEqualTo(3);
      assertThat(next(stream, wakes)).isInstanceOf(WatchMessage.Canceled.class);
    }
  }

  @Test
  void watchRequestsThatWaitAreLimitedByTheClientsMemory() throws Exception {
    Interceptor stuck = _ -> new CountDownLatch(1).await();
    var call = new ChargedCall(memory.open("client", 0, () -> {}), AnswerRoom.UNBOUNDED, false);
    try (PluginServer server = start(new Given("stuck", 0, LONG, stuck));
        WatchStream stream =
            server.store().watch().open(new Caller(null, null, false, false, call), () -> {})) {
      for (int id = 1; id <= 20; id++) {
        stream.create(watch("k".repeat(100_000), id));
      }

      assertThat(catchThrowableOfType(StoreException.class, stream::next).reason())
          .isEqualTo(new Reason.ClientMemoryExhausted());
      assertThat(call.memory().newCharge().tryAdd(300_000)).as("the memory is free again").isTrue();
    }
  }

  @Test
  void requestInACheckStaysChargedAfterItsConnectionHasClosed() throws Exception {
    CountDownLatch release = new CountDownLatch(1);
    var call = new ChargedCall(memory.open("client", 0, () -> {}), AnswerRoom.UNBOUNDED, true);
    Bytes message = Bytes.of(new byte[200_000]);
    try (PluginServer server = start(new Given("slow", 0, LONG, _ -> release.await()))) {
      var result =
          server
              .store()
              .kv()
              .put(
                  new Caller(null, null, false, false, call),
                  PutRequest.of(message.slice(0, 1), Bytes.EMPTY));
      call.memory().close();

      assertThat(memory.usedBytes()).isGreaterThanOrEqualTo(message.length());

      release.countDown();

      assertThat(await(result.handle((_, thrown) -> (StoreException) thrown)).reason())
          .isEqualTo(new Reason.RequestCanceled());
      assertThat(memory.usedBytes()).isZero();
    }
  }

  @Test
  void waiterThatIsRefusedDoesNotBlockTheLock() throws Exception {
    Interceptor onlyEntries =
        request -> {
          if (request.kind() != Request.Kind.LEASE_GRANT && request.puts().isEmpty()) {
            refuse(request);
          }
        };
    Semaphore wakes = new Semaphore(0);
    try (PluginServer server = start(new Given("limit", 0, LONG, onlyEntries));
        WatchStream deletions = server.store().watch().open(Caller.LOCAL, wakes::release)) {
      deletions.create(WatchRequest.of(KeyRange.ALL, 1).withFilters(true, false));
      assertThat(next(deletions, wakes)).isInstanceOf(WatchMessage.Created.class);
      Locks locks = new Locks(server.store());
      var _ = await(locks.lock(CLIENT, Bytes.utf8("lock"), 0));

      assertThatThrownBy(() -> await(locks.lock(CLIENT, Bytes.utf8("lock"), 0)))
          .hasRootCauseInstanceOf(StoreException.class);

      assertThat(next(deletions, wakes)).isInstanceOf(WatchMessage.Events.class);
      assertThat(seen).map(Request::kind).containsExactly(Request.Kind.RANGE);
    }
  }

  @Test
  void rateLimitRefusesOneUserAndServesAnother() throws Exception {
    try (var server =
        new PluginServer(directory, List.of(), "--rate-limit=1", "--rate-limit-wait=0s")) {
      String ann = server.enableUsers();
      List<Operation> reads = Collections.nCopies(100, RangeRequest.of(KeyRange.single(PUT.key())));
      var _ =
          await(server.store().kv().txn(caller(ann), new TxnRequest(List.of(), reads, List.of())));

      assertThat(server.http("PUT", "/kv//ann/a", "", "Authorization", ann))
          .startsWith("429")
          .contains("'ann'");
      assertThat(server.http("PUT", "/kv//ann/a", "", "Authorization", server.logIn("root")))
          .isEqualTo("204");
      assertThat(server.http("GET", "/metrics", "").lines())
          .anyMatch(line -> line.matches("cairn_rate_limit_requests_total.*\"refused\".* 1"));
    }
  }

  @Test
  void waitForTheRateLimitIsNotLoggedAsSlowness() throws Exception {
    try (var server =
        new PluginServer(
            directory,
            List.of(),
            "--rate-limit=1",
            "--rate-limit-wait=3s",
            "--warning-unary-request-duration=1s",
            "--log-level=warn")) {
      List<Operation> reads = Collections.nCopies(100, RangeRequest.of(KeyRange.single(PUT.key())));
      String ann = server.enableUsers();
      var _ =
          await(server.store().kv().txn(caller(ann), new TxnRequest(List.of(), reads, List.of())));

      assertThat(server.http("PUT", "/kv//ann/a", "", "Authorization", ann)).startsWith("429");
    }

    assertThat(directory.resolve("log"))
        .content()
        .contains("--rate-limit-overrides")
        .doesNotContain("/ann/a");
  }

  @Test
  void policyRefusesOnlyTheRevocationThatDeletesItsKeys() throws Exception {
    Interceptor keep =
        request -> {
          if (request.awaitDeletesIn(KeyRange.prefix(Bytes.utf8("/ann/")))) {
            refuse(request);
          }
        };
    try (PluginServer server = start(new Given("keep", 0, LONG, keep))) {
      LeaseService leases = server.store().lease();
      var _ = await(leases.grant(CLIENT, 1, 600));
      var _ = await(leases.grant(CLIENT, 2, 600));
      Map.of("/a", 1, "/ann/a", 1, "/bob/a", 2)
          .forEach((key, lease) ->
              await(
                  server
                      .store()
                      .kv()
                      .put(
                          CLIENT,
                          new PutRequest(
                              Bytes.utf8(key), Bytes.EMPTY, lease, false, false, false))));

      assertRefused(leases.revoke(CLIENT, 1), Refusal.PERMISSION_DENIED);
      assertThat(leases.revoke(CLIENT, 2)).succeedsWithin(LONG);
      assertThat(seen).map(Request::leaseId).containsExactly(1L);
    }
  }

  @Test
  void requiredPluginMustBeInstalledAndEnabled() {
    for (String name : List.of("absent", "rate-limit")) {
      assertThatThrownBy(() -> new PluginServer(directory, List.of(), "--required-plugins=" + name))
          .isInstanceOf(StartException.class)
          .hasMessageContainingAll(name, "--required-plugins");
    }
  }

  private PluginServer start(Plugin... plugins) throws StartException {
    return new PluginServer(directory, List.of(plugins));
  }

  private void refuse(Request request) {
    seen.add(request);
    throw Refusal.PERMISSION_DENIED.because("no");
  }

  /** The exception must not be wrapped (V7). */
  private static void assertRefused(CompletionStage<?> result, Refusal code) {
    Throwable failure = await(result.handle((_, thrown) -> thrown));
    assertThat(failure)
        .isInstanceOfSatisfying(
            StoreException.class,
            refusal -> assertThat(((Reason.Refused) refusal.reason()).code()).isEqualTo(code));
  }

  private static WatchRequest watch(String key, long id) {
    return WatchRequest.of(KeyRange.single(Bytes.utf8(key)), 0).withWatchId(id);
  }

  private static WatchMessage next(WatchStream stream, Semaphore wakes)
      throws InterruptedException {
    WatchMessage message = stream.next();
    while (message == null) {
      wakes.acquire();
      message = stream.next();
    }
    return message;
  }

  private record ChargedCall(MemoryAccount memory, AnswerRoom room, boolean ended)
      implements Caller.Call {
    @Override
    public void onEnd(Runnable action) {
      // The call never ends.
    }
  }

  record Given(String name, int order, Duration timeout, Interceptor policy)
      implements InterceptorPlugin, Interceptor {
    @Override
    public PluginDescriptor descriptor() {
      return PluginDescriptor.of(
          name, PluginDescriptor.Kind.INTERCEPTOR, PluginDescriptor.SPI_VERSION, "a test");
    }

    @Override
    public Optional<Interceptor> create(PluginContext context) {
      return Optional.of(this);
    }

    @Override
    public void check(Request request) throws Exception {
      policy.check(request);
    }
  }
}
