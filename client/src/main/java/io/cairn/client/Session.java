// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.client.remote.RemoteStore;
import io.cairn.spi.coordination.Elections;
import io.cairn.spi.coordination.Locks;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/** The requests and open resources of one client. */
@ThreadSafe
final class Session {
  /** Runs each task on a new virtual thread. */
  static final Executor THREADS = task -> Thread.ofVirtual().name("cairn-client").start(task);

  /**
   * The maximum number of attempts per read. A read fails if the leader changes while the read is
   * in flight. The retry then waits for the new leader.
   */
  private static final int READ_ATTEMPTS = 3;

  private final StoreService store;
  private final Runnable disconnect;
  private final Locks locks;
  private final Elections elections;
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
    this(store, () -> {});
  }

  Session(StoreService store, Runnable disconnect) {
    this.disconnect = disconnect;
    this.store = store;
    this.locks = new Locks(store);
    this.elections = new Elections(store);
  }

  StoreService store() {
    return store;
  }

  boolean isRemote() {
    return store instanceof RemoteStore;
  }

  /** See {@link RemoteStore#isOldEtcd}. */
  boolean isOldEtcd() {
    return store instanceof RemoteStore remote && remote.isOldEtcd();
  }

  Locks locks() {
    return locks;
  }

  Elections elections() {
    return elections;
  }

  Optional<Entry> get(Key key) {
    return read(key, RangeRequest.of(key.range())).kvs().stream().findFirst().map(Entry::decode);
  }

  RangeResult count(Keys keys) {
    return count(keys, 0);
  }

  RangeResult count(Keys keys, long revision) {
    return read(keys, request(keys.range(), 0, revision, true));
  }

  /** Reads the store's revision, with no more than the permission to read {@code keys}. */
  long revision(Keys keys) {
    return count(new Key(keys.range().key())).header().revision();
  }

  /** Finds one of {@code keys} that was written after the revision {@code since}. */
  RangeResult writtenSince(Keys keys, long since) {
    return read(
        keys,
        new RangeRequest(
            keys.range(),
            1,
            0,
            RangeRequest.SortOrder.NONE,
            RangeRequest.SortTarget.KEY,
            false,
            true,
            false,
            since + 1,
            0,
            0,
            0));
  }

  /**
   * Reads up to {@code limit} keys from the range {@code rest}, which is a subrange of {@code
   * keys}.
   */
  RangeResult page(Keys keys, KeyRange rest, int limit, long revision) {
    return read(keys, request(rest, limit, revision, false));
  }

  private static RangeRequest request(KeyRange range, int limit, long revision, boolean count) {
    return new RangeRequest(
        range,
        limit,
        revision,
        RangeRequest.SortOrder.NONE,
        RangeRequest.SortTarget.KEY,
        false,
        false,
        count,
        0,
        0,
        0,
        0);
  }

  private RangeResult read(Keys keys, RangeRequest request) {
    return read(() -> "read " + keys, ignored -> store.kv().range(Caller.LOCAL, request));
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

  private <R> R await(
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
      if (closed) {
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
      if (sent != null && isRemote()) {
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
    resources.add(resource);
    if (closed) {
      resources.remove(resource);
      throw CairnException.closed(action.get(), false);
    }
  }

  void unregister(Resource resource) {
    resources.remove(resource);
  }

  boolean isClosed() {
    return closed;
  }

  /** Closes all resources concurrently. Each resource reports its own failure. */
  void close() {
    closed = true;
    var endings = resources.stream().map(Resource::abort).toArray(CompletableFuture<?>[]::new);
    CompletableFuture.allOf(endings).handle((value, thrown) -> true).join();
    disconnect.run();
  }

  /**
   * Returns a copy of {@code event} that completes on its own thread, so that a blocking action
   * delays no other observer.
   */
  static CompletableFuture<Void> observe(CompletableFuture<Void> event) {
    return event.isDone() ? event.copy() : event.whenCompleteAsync((value, thrown) -> {}, THREADS);
  }
}
