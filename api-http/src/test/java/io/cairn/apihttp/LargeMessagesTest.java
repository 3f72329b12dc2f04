// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.apigrpc.GrpcPlugin;
import io.cairn.apigrpc.GrpcSettings;
import io.cairn.apigrpc.wire.Replies;
import io.cairn.environment.GivenSettings;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.metrics.MetricRegistry;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginRegistry;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.HeaderResult;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.KvService;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.LongRangeResult;
import io.cairn.spi.store.PutResult;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.store.TxnResult;
import io.cairn.spi.store.WatchStream;
import io.cairn.spi.transport.Transport;
import io.cairn.spi.transport.TransportOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests large requests and responses over sockets. The memory budget fits little more than one
 * message.
 */
final class LargeMessagesTest {
  private static final int LARGE = 200_000;
  private static final ResponseHeader HEADER = new ResponseHeader(7, 8, 9, 2);

  /** More bytes than the network can buffer for a client that does not read. */
  private static final int HUGE = 7_500_000;

  private final List<Socket> clients = new ArrayList<>();

  /** Gets a permit when a large body without a token is about to reserve its memory. */
  private final Semaphore reservations = new Semaphore(0);

  private final EventLog log = stub(EventLog.class);
  private final List<Transport> transports = new ArrayList<>();
  private ClientMemory memory = new ClientMemory(1024, System::nanoTime, log);
  private final AtomicInteger revocations = new AtomicInteger();
  private volatile @Nullable Reason txnFailure;
  private InetSocketAddress address = new InetSocketAddress(0);

  private void start(long budgetBytes, long stalledMillis) throws IOException {
    start(budgetBytes, stalledMillis, stub(StoreService.class), 256 << 20);
  }

  private void start(long budgetBytes, long stalledMillis, StoreService store, long clientBytes)
      throws IOException {
    memory = new ClientMemory(clientBytes, System::nanoTime, log);
    HttpApi http =
        new HttpApi(
            log,
            HttpSettings.DEFAULT,
            new MetricRegistry(),
            stub(Scheduler.class),
            new PluginRegistry());
    Transport transport =
        new GrpcPlugin(new GrpcSettings(1, HUGE, budgetBytes, stalledMillis))
            .create(PluginContext.of(GivenSettings.NONE, log, http, memory));
    transports.add(transport);
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    address = transport.start(store, List.of(any), TransportOptions.DEFAULT).getFirst();
  }

  @AfterEach
  void stop() throws IOException {
    for (Socket client : clients) {
      client.close();
    }
    transports.forEach(Transport::stop);
  }

  /**
   * Creates a stub. A stub store holds one huge value and ignores writes. A stub lane runs tasks
   * immediately.
   */
  private <T> T stub(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> answer(method, arguments)));
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The caller gets it from the proxy.
  private @Nullable Object answer(Method method, Object[] arguments) {
    Class<?> type = method.getReturnType();
    if (method.getName().equals("execute")) {
      ((Runnable) arguments[0]).run();
      return null;
    }
    if (method.getName().equals("txnElementsMax")) {
      return 16;
    }
    if (method.getName().equals("authorizeLargeRequest")) {
      String token = ((Caller) arguments[0]).token();
      if (token == null) {
        reservations.release();
        return CompletableFuture.completedFuture(null);
      }
      // The check takes time, as it does for a signed token.
      return CompletableFuture.runAsync(() -> {
        if (token.equals("unknown")) {
          throw new StoreException(new Reason.InvalidAuthToken());
        }
      });
    }
    if (method.getName().equals("grant")) {
      return CompletableFuture.completedFuture(new LeaseService.Granted(HEADER, 1, 60));
    }
    if (method.getName().equals("revoke")) {
      revocations.incrementAndGet();
      return CompletableFuture.completedFuture(new HeaderResult(HEADER));
    }
    if (method.getName().equals("txn")) {
      Reason failure = txnFailure;
      if (failure != null) {
        return CompletableFuture.failedFuture(new StoreException(failure));
      }
      return CompletableFuture.completedFuture(
          new TxnResult(HEADER, true, List.of(new PutResult(HEADER, null))));
    }
    if (method.getName().startsWith("range")) {
      KeyValue huge = new KeyValue(Bytes.utf8("a"), 2, 2, 1, Bytes.utf8("x".repeat(HUGE)), 0);
      return CompletableFuture.completedFuture(
          new RangeResult(HEADER, List.of(KeyValueFormat.encode(huge)), false, 1));
    }
    boolean isPart = type.getSimpleName().endsWith("Service");
    return isPart || type.equals(WatchStream.class) || type.equals(Lane.class)
        ? stub(type)
        : type.equals(boolean.class) ? false : null;
  }

  /** Sends the head of a request and a part of its body. */
  private Socket begin(String head, String body) throws IOException {
    Socket client = new Socket(address.getAddress(), address.getPort());
    clients.add(client);
    client.setSoTimeout(60_000);
    client
        .getOutputStream()
        .write((head + "\r\nHost: localhost\r\n\r\n" + body).getBytes(ISO_8859_1));
    return client;
  }

  /**
   * Begins a large request, and waits until the only event loop has reached its body. A later
   * request could otherwise overtake it.
   */
  private Socket beginLarge(String head, String body) throws IOException, InterruptedException {
    Socket client = begin(head, body);
    reservations.acquire();
    return client;
  }

  private static String statusLine(Socket client) throws IOException {
    return new BufferedReader(new InputStreamReader(client.getInputStream(), ISO_8859_1))
        .readLine();
  }

  private void assertLargeValueIsTaken() throws IOException {
    String head = "PUT /kv/whole HTTP/1.1\r\nAuthorization: known\r\nContent-Length: " + LARGE;
    Socket put = begin(head, "x".repeat(LARGE));
    assertThat(statusLine(put)).startsWith("HTTP/1.1 204 ");
  }

  /** A put that has timed out may still commit, and a revocation would then delete its key. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void leaseOfAFailedPutIsRevokedOnlyIfThePutWasRefused(boolean refused) throws Exception {
    txnFailure =
        refused ? new Reason.PermissionDenied() : new Reason.TimedOut(Reason.TimedOut.Cause.NONE);
    start(1_000_000, 60_000);

    Socket put = begin("PUT /kv/a?ttl=60 HTTP/1.1\r\nContent-Length: 1", "x");

    assertThat(statusLine(put)).contains(refused ? " 403 " : " 503 ");
    assertThat(revocations).hasValue(refused ? 1 : 0);
  }

  @Test
  void largeBodyOfAnUnknownClientIsRefusedBeforeItHasArrived() throws Exception {
    start(1_000_000, 60_000);
    String headers = " HTTP/1.1\r\nAuthorization: unknown\r\nContent-Length: 900000";

    Socket value = begin("PUT /kv/key" + headers, "x".repeat(70_000));
    Socket json = begin("POST /v3/kv/put" + headers, "{\"value\":\"" + "x".repeat(70_000));

    assertThat(statusLine(value)).startsWith("HTTP/1.1 401 ");
    assertThat(statusLine(json)).startsWith("HTTP/1.1 401 ");
    assertLargeValueIsTaken();
  }

  @Test
  void bodyThatStopsComingIsGivenUpWhenOthersWait() throws Exception {
    start(1_000_000, 50);
    Socket stalled =
        beginLarge("PUT /kv/stalled HTTP/1.1\r\nContent-Length: 900000", "x".repeat(LARGE));

    assertLargeValueIsTaken();

    assertThat(statusLine(stalled)).startsWith("HTTP/1.1 429 ");
  }

  /** Otherwise many such bodies could exhaust memory. */
  @Test
  void bodyOfUnknownLengthCountsAsTheLongest() throws Exception {
    start(1_000_000, 50);
    Socket stalled =
        beginLarge(
            "PUT /kv/stalled HTTP/1.1\r\nTransfer-Encoding: chunked",
            Integer.toHexString(LARGE) + "\r\n" + "x".repeat(LARGE));

    assertLargeValueIsTaken();

    assertThat(statusLine(stalled)).startsWith("HTTP/1.1 429 ");
  }

  @Test
  void announcedLengthReservesNoMoreThanIsAccepted() throws Exception {
    start(10_000_000, 60_000);
    var _ =
        beginLarge("PUT /kv/boast HTTP/1.1\r\nContent-Length: 1000000000000", "x".repeat(LARGE));

    assertLargeValueIsTaken();
  }

  @Test
  void streamKeepsNoMemoryForRequestsThatWereTaken() throws Exception {
    start(1_000_000, 60_000);
    String create = "{\"create_request\":{\"key\":\"" + "AAAA".repeat(LARGE / 4) + "\"}}";
    var _ =
        beginLarge(
            "POST /v3/watch HTTP/1.1\r\nTransfer-Encoding: chunked",
            Integer.toHexString(create.length()) + "\r\n" + create + "\r\n");

    assertLargeValueIsTaken();
  }

  @Test
  void endlessCallKeepsNoReservationAfterItsBodyHasEnded() throws Exception {
    start(500_000, 60_000);
    String create = "{\"create_request\":{\"key\":\"" + "AAAA".repeat(LARGE / 4) + "\"}}";
    var _ = beginLarge("POST /v3/watch HTTP/1.1\r\nContent-Length: " + create.length(), create);

    assertLargeValueIsTaken();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET /kv/a HTTP/1.1",
        "GET /kv?prefix=a HTTP/1.1",
        "POST /v3/kv/range HTTP/1.1\r\nContent-Length: 0"
      })
  void responseThatIsNotReadIsGivenUpWhenOthersNeedItsMemory(String request) throws Exception {
    start(1_000_000, 50);
    Socket unread = begin(request, "");
    assertThat(statusLine(unread)).startsWith("HTTP/1.1 200 ");

    Socket read = begin("GET /kv/a HTTP/1.0", "");

    assertThat(read.getInputStream().readAllBytes()).hasSizeGreaterThan(HUGE);
    assertThat(received(unread)).isLessThan(HUGE);
  }

  /** A range result with one key-value in each part. The last part can be set to fail. */
  private final class Parts implements LongRangeResult {
    static final int COUNT = 24;

    final AtomicInteger read = new AtomicInteger();
    final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final boolean fails;
    private final List<Bytes> part =
        List.of(
            KeyValueFormat.encode(
                new KeyValue(Bytes.utf8("a"), 2, 2, 1, Bytes.of(new byte[999_999]), 0)));

    Parts(boolean fails) {
      this.fails = fails;
    }

    StoreService store() {
      KvService kv =
          (KvService)
              Proxy.newProxyInstance(
                  KvService.class.getClassLoader(),
                  new Class<?>[] {KvService.class},
                  (_, method, arguments) ->
                      method.getName().equals("rangeOfAnyLength")
                          ? CompletableFuture.completedFuture(this)
                          : answer(method, arguments));
      return (StoreService)
          Proxy.newProxyInstance(
              StoreService.class.getClassLoader(),
              new Class<?>[] {StoreService.class},
              (_, method, arguments) ->
                  method.getName().equals("kv") ? kv : answer(method, arguments));
    }

    @Override
    public ResponseHeader header() {
      return HEADER;
    }

    @Override
    public boolean more() {
      return false;
    }

    @Override
    public long count() {
      return COUNT;
    }

    @Override
    public long fieldBytes() {
      return COUNT * Replies.rangeFields(part).size();
    }

    @Override
    public CompletionStage<List<Bytes>> next() {
      return read.incrementAndGet() == COUNT && fails
          ? CompletableFuture.failedStage(new StoreException(new Reason.Stopped()))
          : CompletableFuture.completedStage(part);
    }

    @Override
    public void close() {
      closed.complete(null);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void rangeBeyondAllMemoryIsReadAsTheClientTakesIt(boolean fails) throws Exception {
    Parts range = new Parts(fails);
    start(1_000_000, 60_000, range.store(), 4 << 20);
    Socket client = begin("POST /v3/kv/range HTTP/1.1\r\nConnection: close", "");
    assertThat(client.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
    assertLargeValueIsTaken();
    assertThat(range.read).hasValueLessThan(Parts.COUNT / 2);

    client.getInputStream().skipNBytes((Parts.COUNT - 3) * 1_333_333L);
    String end = new String(client.getInputStream().readAllBytes(), ISO_8859_1);

    assertThat(end.endsWith("],\"count\":\"24\"}\r\n0\r\n\r\n")).isEqualTo(!fails);
    assertThat(end.endsWith("\r\n0\r\n\r\n")).isEqualTo(!fails);
    assertThat(range.closed).succeedsWithin(Duration.ofSeconds(60));
  }

  @ParameterizedTest
  @ValueSource(strings = {"PUT /kv/a", "POST /v3/kv/put"})
  void smallBodiesThatNeverEndAreBoundedTogether(String request) throws Exception {
    start(1_000_000, 60_000, stub(StoreService.class), 2 << 20);
    CompletableFuture<Void> refused = new CompletableFuture<>();

    for (int i = 0; i < 60; i++) {
      Socket client =
          begin(request + " HTTP/1.1\r\nContent-Length: 64000", "{" + " ".repeat(60_000));
      Thread.ofVirtual()
          .start(() -> {
            try {
              var _ = client.getInputStream().read();
              refused.complete(null);
            } catch (SocketTimeoutException e) {
              refused.completeExceptionally(e);
            } catch (IOException evicted) {
              refused.complete(null);
            }
          });
    }

    assertThat(refused).succeedsWithin(Duration.ofSeconds(60));
    assertThat(memory.usedBytes()).isLessThan(3 << 20);
  }

  /** Counts the bytes received until the connection closes. */
  private static long received(Socket client) {
    long bytes = 0;
    try {
      byte[] part = new byte[64 * 1024];
      for (int count = 0; count >= 0; count = client.getInputStream().read(part)) {
        bytes += count;
      }
    } catch (IOException reset) {
      // Any data in flight is lost.
    }
    return bytes;
  }

  @Test
  void unreadResponseKeepsNoReservationForItsRequest() throws Exception {
    start(500_000, 60_000);
    String range = "{\"key\":\"" + "AAAA".repeat(LARGE / 4) + "\"}";
    Socket unread =
        beginLarge("POST /v3/kv/range HTTP/1.1\r\nContent-Length: " + range.length(), range);
    assertThat(statusLine(unread)).startsWith("HTTP/1.1 200 ");

    assertLargeValueIsTaken();
  }
}
