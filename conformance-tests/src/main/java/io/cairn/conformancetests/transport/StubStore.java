// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.transport;

import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.AuthService;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.ClusterService;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.DeleteResult;
import io.cairn.spi.store.Footprint;
import io.cairn.spi.store.HeaderResult;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.KvService;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.MaintenanceService;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.PutResult;
import io.cairn.spi.store.RangeAnswer;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.RangeStream;
import io.cairn.spi.store.RangeUsage;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.store.WatchService;
import io.cairn.spi.store.WatchStream;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A stub store that records the requests it receives and returns scripted responses. Any thread may
 * use it.
 */
final class StubStore implements StoreService {
  static final ResponseHeader HEADER = new ResponseHeader(7, 8, 9, 2);

  /** The password of every user. */
  static final String PASSWORD = "Secret1";

  /** A request as it reached the store. */
  record Asked(Caller caller, Object request) {}

  private final Duration timeout;
  private final BlockingQueue<Asked> asked = new LinkedBlockingQueue<>();
  private final BlockingQueue<StubWatch> watches = new LinkedBlockingQueue<>();

  // The scripted responses. The test sets them before it sends a request, and the transport's
  // thread reads them.
  private volatile Function<RangeRequest, CompletionStage<RangeResult>> range =
      request -> done(new RangeResult(HEADER, List.of(), false, 0));
  private volatile Function<PutRequest, CompletionStage<PutResult>> put =
      request -> done(new PutResult(HEADER, null));

  /** Creates the stub. {@code timeout} limits the wait for an expected request. */
  StubStore(Duration timeout) {
    this.timeout = timeout;
  }

  static <T> CompletionStage<T> done(T result) {
    return CompletableFuture.completedFuture(result);
  }

  void onRange(Function<RangeRequest, CompletionStage<RangeResult>> responder) {
    range = responder;
  }

  void onPut(Function<PutRequest, CompletionStage<PutResult>> responder) {
    put = responder;
  }

  /** Waits for the next request to reach the store, and returns that request. */
  Asked nextAsked() throws InterruptedException {
    return taken(asked, timeout, "no request reached the store");
  }

  /** Waits for the transport to open the next watch stream, and returns that stream. */
  StubWatch nextWatch() throws InterruptedException {
    return taken(watches, timeout, "no watch reached the store");
  }

  private static <T> T taken(BlockingQueue<T> queue, Duration timeout, String otherwise)
      throws InterruptedException {
    T next = queue.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
    if (next == null) {
      throw new AssertionError(otherwise);
    }
    return next;
  }

  /** Whether the test has consumed every request that the store received. */
  boolean isUndisturbed() {
    return asked.isEmpty();
  }

  @Override
  public KvService kv() {
    return new KvService() {
      @Override
      public CompletionStage<RangeResult> range(Caller caller, RangeRequest request) {
        asked.add(new Asked(caller, request));
        return range.apply(request);
      }

      @Override
      public CompletionStage<PutResult> put(Caller caller, PutRequest request) {
        asked.add(new Asked(caller, request));
        return put.apply(request);
      }

      @Override
      public CompletionStage<RangeStream> rangeStream(Caller caller, RangeRequest request) {
        return notExpected(request);
      }

      @Override
      public CompletionStage<DeleteResult> delete(Caller caller, DeleteRequest request) {
        return notExpected(request);
      }

      @Override
      public CompletionStage<TxnResult> txn(Caller caller, TxnRequest request) {
        return notExpected(request);
      }

      @Override
      public CompletionStage<HeaderResult> compact(Caller caller, CompactRequest request) {
        return notExpected(request);
      }

      @Override
      public CompletionStage<? extends RangeAnswer> rangeOfAnyLength(
          Caller caller, RangeRequest request) {
        return range(caller, request);
      }

      @Override
      public CompletionStage<RangeUsage> usage(Caller caller, RangeUsage.Request request) {
        return CompletableFuture.failedStage(
            new StoreException(new Reason.NotBuiltIn("range usage")));
      }

      @Override
      public CompletionStage<Footprint> usage(Caller caller, Footprint.Request request) {
        return CompletableFuture.failedStage(
            new StoreException(new Reason.NotBuiltIn("range usage")));
      }

      @Override
      public int txnElementsMax() {
        return TXN_ELEMENTS_MAX;
      }
    };
  }

  private static <T> CompletionStage<T> notExpected(Object request) {
    return CompletableFuture.failedFuture(new AssertionError("unexpected request: " + request));
  }

  @Override
  public WatchService watch() {
    return (caller, wake) -> {
      StubWatch stream = new StubWatch(timeout, wake);
      watches.add(stream);
      return stream;
    };
  }

  @Override
  public LeaseService lease() {
    return unasked(LeaseService.class);
  }

  @Override
  public ClusterService cluster() {
    return unasked(ClusterService.class);
  }

  @Override
  public MaintenanceService maintenance() {
    return unasked(MaintenanceService.class);
  }

  @Override
  public AuthService auth() {
    return new AuthService() {
      @Override
      public CompletionStage<AuthResult> execute(Caller caller, AuthRequest request) {
        if (!(request instanceof AuthRequest.Authenticate(String name, String password))) {
          return unasked(AuthService.class).execute(caller, request);
        }
        return password.equals(PASSWORD)
            ? done(new AuthResult.Token(HEADER, "token-of-" + name))
            : CompletableFuture.failedFuture(new StoreException(new Reason.AuthenticationFailed()));
      }

      @Override
      public CompletionStage<?> authorizeLargeRequest(Caller caller) {
        return CompletableFuture.completedFuture(true);
      }

      @Override
      public CompletionStage<AuthResult> authorizeSetting(
          Caller caller, String setting, String value) {
        return execute(caller, new AuthRequest.UserList());
      }
    };
  }

  private static <T> T unasked(Class<T> facet) {
    return facet.cast(
        Proxy.newProxyInstance(
            facet.getClassLoader(),
            new Class<?>[] {facet},
            (proxy, method, arguments) -> {
              throw new AssertionError("unexpected call of " + method.getName());
            }));
  }

  /** A watch stream with scripted messages. */
  static final class StubWatch implements WatchStream {
    private final BlockingQueue<WatchRequest> created = new LinkedBlockingQueue<>();
    private final Queue<WatchMessage> messages = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private final Duration timeout;
    private final Runnable wake;

    StubWatch(Duration timeout, Runnable wake) {
      this.timeout = timeout;
      this.wake = wake;
    }

    void say(WatchMessage message) {
      messages.add(message);
      wake.run();
    }

    /** Waits for the next request to create a watcher, and returns that request. */
    WatchRequest nextCreated() throws InterruptedException {
      return taken(created, timeout, "no watcher reached the store");
    }

    CompletableFuture<Boolean> closed() {
      return closed;
    }

    @Override
    public void create(WatchRequest request) {
      created.add(request);
    }

    @Override
    public void cancel(long watchId) {}

    @Override
    public void requestProgress() {}

    @Override
    public @Nullable WatchMessage next() {
      return messages.poll();
    }

    @Override
    public void close() {
      closed.complete(true);
    }

    @Override
    public CompletionStage<List<Bytes>> readAgain() {
      return CompletableFuture.failedStage(new StoreException(new Reason.Stopped()));
    }
  }

  /** Encodes a key-value pair in the store's format. */
  static Bytes encoded(String key, String value) {
    return KeyValueFormat.encode(new KeyValue(Bytes.utf8(key), 2, 3, 1, Bytes.utf8(value), 0));
  }

  @Override
  public boolean isServing() {
    return true;
  }

  @Override
  public CompletionStage<Bytes> inspect(Caller caller, Bytes request) {
    return CompletableFuture.failedStage(new StoreException(new Reason.NotBuiltIn("inspection")));
  }
}
