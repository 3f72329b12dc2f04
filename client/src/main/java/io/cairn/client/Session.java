// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.client.remote.Backoff;
import io.cairn.client.remote.Log;
import io.cairn.client.remote.RemoteStore;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import io.cairn.spi.store.WatchService;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The requests and open resources of one client, or of one of its namespaces. */
@ThreadSafe
final class Session {
  /** The limit of waits on a store in this JVM, which limits its requests itself. */
  private static final Duration LOCAL_TIMEOUT = Duration.ofMinutes(1);

  /**
   * The maximum number of attempts per read. A read fails if the leader changes while the read is
   * in flight. The retry then waits for the new leader.
   */
  private static final int READ_ATTEMPTS = 3;

  private static final int PAGE_BYTES_MAX = 4 << 20;

  private final @Nullable Session parent;
  private final Namespace namespace;
  private final StoreService store;
  private final Runnable disconnect;
  private final Threads threads;
  private final long timeoutNanos;
  private final WatchService watches;
  private final WatchService backlogs;
  private final WatchService monitors;
  private final Set<Resource> resources = ConcurrentHashMap.newKeySet();

  // Whether the client is closed. A thread adds its resource before it reads this flag. close()
  // sets the flag before it reads the resources. This ordering ensures that no resource is missed.
  private volatile boolean closed;

  /** A resource that is closed together with the client. */
  interface Resource {
    /** Starts closing the resource. The future completes when the resource is closed. */
    CompletableFuture<?> abort();
  }

  Session(StoreService store) {
    this(store, LOCAL_TIMEOUT, new Threads(), () -> {});
  }

  Session(StoreService store, Duration timeout, Threads threads, Runnable disconnect) {
    this.parent = null;
    this.namespace = Namespace.ROOT;
    this.store = store;
    this.timeoutNanos = timeout.toNanos();
    this.threads = threads;
    this.disconnect = disconnect;
    this.watches = newWatches(store);
    this.backlogs = newWatches(store);
    this.monitors = newWatches(store);
  }

  /**
   * Creates a namespace, which shares the connection, the streams and the threads of its parent.
   */
  Session(Session parent, Bytes prefix) {
    this.parent = parent;
    this.namespace = parent.namespace.child(prefix);
    this.store = parent.store;
    this.timeoutNanos = parent.timeoutNanos;
    this.threads = parent.threads;
    this.disconnect = parent.disconnect;
    this.watches = parent.watches;
    this.backlogs = parent.backlogs;
    this.monitors = parent.monitors;
  }

  private static WatchService newWatches(StoreService store) {
    return store instanceof RemoteStore remote
        ? remote.newSharedWatches()
        : (caller, wake) -> store.watch().open(caller, wake);
  }

  StoreService store() {
    return store;
  }

  Namespace namespace() {
    return namespace;
  }

  Entry decode(Bytes encoded) {
    return namespace.decode(encoded);
  }

  CompletionStage<RangeResult> range(RangeRequest request) {
    return store.kv().range(Caller.LOCAL, namespace.qualify(request));
  }

  CompletionStage<TxnResult> txn(TxnRequest request) {
    return store.kv().txn(Caller.LOCAL, namespace.qualify(request));
  }

  boolean isRemote() {
    return store instanceof RemoteStore;
  }

  /** See {@link RemoteStore#watchInBulk}. */
  boolean watchesInBulk() {
    return store instanceof RemoteStore remote && remote.watchesInBulk();
  }

  /** See {@link RemoteStore#omitsDeletions}. */
  boolean omitsDeletions() {
    return store instanceof RemoteStore remote && remote.omitsDeletions();
  }

  /** The service for the application's watches. */
  WatchService watches() {
    return watches;
  }

  /**
   * The service for watches that start in the past or have fallen behind. etcd sends a backlog as
   * one response, which would delay all others.
   */
  WatchService backlogs() {
    return backlogs;
  }

  /**
   * The service for a {@link KeyMonitor}, whose notice must not queue behind the application's
   * events.
   */
  WatchService monitors() {
    return monitors;
  }

  Threads threads() {
    return threads;
  }

  TimerThread timer() {
    return threads.timer();
  }

  Log log() {
    return threads.log();
  }

  /** Reports that a feed has not delivered in time, with the best known cause. */
  CairnException silence(String action, ChangeFeed feed) {
    Optional<String> outage =
        store instanceof RemoteStore remote ? remote.findOutage() : Optional.empty();
    Optional<CairnException> problem = feed.problem();
    return outage.isEmpty() && problem.isPresent()
        ? CairnException.of(action, problem.get(), false)
        : CairnException.timedOut(action, outage.orElse("the store did not respond in time"));
  }

  long timeoutNanos() {
    return timeoutNanos;
  }

  /** Returns the value of {@link System#nanoTime} at which {@code timeout} has passed. */
  static long deadline(Duration timeout) {
    return System.nanoTime() + Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
  }

  /** Waits before {@code action} is tried again. */
  static void pause(int attempt, Supplier<String> action) {
    try {
      TimeUnit.NANOSECONDS.sleep(Backoff.BRIEF.nanos(attempt));
    } catch (InterruptedException e) {
      throw CairnException.interrupted(action.get(), false);
    }
  }

  Optional<Entry> get(Key key) {
    return read(key, RangeRequest.of(key.range())).kvs().stream().findFirst().map(this::decode);
  }

  RangeResult count(Keys keys) {
    return count(keys, 0);
  }

  RangeResult count(Keys keys, long revision) {
    return read(keys, RangeRequest.countOf(keys.range()).withRevision(revision));
  }

  /** Reads the store's revision, with no more than the permission to read {@code keys}. */
  long revision(Keys keys) {
    return read(keys, revisionRequest(keys)).header().revision();
  }

  static RangeRequest revisionRequest(Keys keys) {
    return RangeRequest.countOf(KeyRange.single(keys.range().key()));
  }

  /** Finds one of {@code keys} that was written after the revision {@code since}. */
  RangeResult writtenSince(Keys keys, long since) {
    return read(
        keys,
        RangeRequest.of(keys.range())
            .withLimit(1)
            .withKeysOnly(true)
            .withModRevisions(since + 1, 0));
  }

  /**
   * Reads up to {@code limit} keys from the range {@code rest}, which is a subrange of the query's.
   * A cluster is asked for fewer if the values turn out to be large, or the link to be slow.
   */
  RangeResult page(Query query, KeyRange rest, long limit) {
    Keys keys = query.keys();
    RangeRequest request = query.request(rest, limit);
    if (limit == 1 || !(store instanceof RemoteStore remote)) {
      return read(keys, request);
    }
    try {
      return read(
          () -> "read " + keys,
          ignored -> remote.range(namespace.qualify(request), PAGE_BYTES_MAX));
    } catch (CairnException e) {
      if (e.reason() instanceof Reason.TimedOut) {
        return page(query, rest, 1);
      }
      if (!(e.reason() instanceof Reason.AnswerTooLarge)) {
        throw e;
      }
      return page(query, rest, Math.max(1, limit / 8));
    }
  }

  RangeResult read(Keys keys, RangeRequest request) {
    return read(() -> "read " + keys, ignored -> range(request));
  }

  /**
   * Sends a read-only request, and waits for its result.
   *
   * @param action a verb phrase for error messages. For example, "read x" yields "cannot read x"
   */
  <R> R read(Supplier<String> action, Function<StoreService, CompletionStage<R>> request) {
    for (int attempt = 1; ; attempt++) {
      try {
        return await(action, false, request);
      } catch (CairnException e) {
        if (!(e.reason() instanceof Reason.LeaderChanged) || attempt == READ_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /**
   * Sends a write and waits for its result. A write that may have been executed is never repeated.
   */
  <R> R write(Supplier<String> action, Function<StoreService, CompletionStage<R>> request) {
    return await(action, true, request);
  }

  /**
   * Sends a request once, and waits for its result.
   *
   * @param isWrite whether a failure can leave the caller with an unknown outcome
   */
  <R> R await(
      Supplier<String> action,
      boolean isWrite,
      Function<StoreService, CompletionStage<R>> request) {
    if (Thread.currentThread().isInterrupted()) {
      throw CairnException.interrupted(action.get(), false);
    }
    CompletableFuture<R> result = new CompletableFuture<>();
    Resource pending =
        () -> {
          result.completeExceptionally(new StoreException(new Reason.Stopped()));
          return result;
        };
    register(pending, action);
    CompletableFuture<R> sent = null;
    try {
      sent = send(request);
      var unused =
          sent.whenComplete((response, failure) -> {
            if (failure == null) {
              result.complete(response);
            } else {
              result.completeExceptionally(failure);
            }
          });
      return result.get();
    } catch (ExecutionException e) {
      if (isClosed()) {
        throw CairnException.closed(action.get(), isWrite);
      }
      CairnException failure = CairnException.of(action.get(), e, isWrite);
      throw isWrite && isRemote() && RemoteStore.mayHideExecution(failure.reason())
          ? failure.withUnknownOutcome()
          : failure;
    } catch (InterruptedException e) {
      throw CairnException.interrupted(action.get(), isWrite);
    } finally {
      unregister(pending);
      if (sent != null && (isWrite || isRemote())) {
        sent.cancel(false); // A request that still waits for a member must not be sent later.
      }
    }
  }

  /** Sends a request without waiting, even if the client is closed. */
  <R> CompletableFuture<R> send(Function<StoreService, CompletionStage<R>> request) {
    try {
      return request.apply(store).toCompletableFuture();
    } catch (StoreException refusal) {
      return CompletableFuture.failedFuture(refusal);
    }
  }

  /**
   * Registers {@code resource} to be closed together with the client. Throws if the client is
   * already closed.
   */
  void register(Resource resource, Supplier<String> action) {
    for (Session owner = this; owner != null; owner = owner.parent) {
      owner.resources.add(resource);
    }
    if (isClosed()) {
      unregister(resource);
      throw CairnException.closed(action.get(), false);
    }
  }

  void unregister(Resource resource) {
    for (Session owner = this; owner != null; owner = owner.parent) {
      owner.resources.remove(resource);
    }
  }

  boolean isClosed() {
    return closed || (parent != null && parent.isClosed());
  }

  /** Closes all resources concurrently. Each resource reports its own failure. */
  void close() {
    closed = true;
    var endings = resources.stream().map(Resource::abort).toArray(CompletableFuture<?>[]::new);
    if (!awaitEnd(CompletableFuture.allOf(endings), timeoutNanos)) {
      log().warn("the client is closed, but a listener or a revocation has not finished in time");
    }
    if (parent == null) {
      disconnect.run();
      threads.close();
    }
  }

  /**
   * Waits until {@code end} has any outcome, and returns false if the time is up first. An
   * interrupt is kept for later, because it is a common reason to close something.
   */
  static boolean awaitEnd(CompletableFuture<?> end, long nanos) {
    return end.handle((value, thrown) -> true)
        .completeOnTimeout(false, nanos, TimeUnit.NANOSECONDS)
        .join();
  }

  /** Waits for {@code event}, and returns false if the time is up first. Its failure is thrown. */
  static boolean awaitEvent(CompletableFuture<?> event, long nanos, String action) {
    try {
      event.get(nanos, TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      throw CairnException.of(action, e, false);
    } catch (InterruptedException e) {
      throw CairnException.interrupted(action, false);
    }
  }

  /**
   * Returns a copy of {@code event} that completes on a thread of its own, so that a blocking
   * action delays no other observer.
   */
  static CompletableFuture<Void> observe(CompletableFuture<Void> event, Executor newThread) {
    return event.isDone()
        ? event.copy()
        : event.whenCompleteAsync((value, thrown) -> {}, newThread);
  }
}
