// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.spi.environment.ThreadSafe;
import io.opentelemetry.context.Context;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * The operations of a {@link CairnClient} as futures.
 *
 * <p>Each operation runs on a new virtual thread. The future's dependent actions run on the same
 * thread and may block. Concurrent operations may execute in any order. Cancelling a future
 * interrupts its operation.
 */
@ThreadSafe
public final class AsyncClient {
  private final CairnClient client;

  AsyncClient(CairnClient client) {
    this.client = client;
  }

  /** Runs {@link CairnClient#get(String)}. */
  public CompletableFuture<Optional<Entry>> get(String key) {
    return call(cairn -> cairn.get(key));
  }

  /** Reads all pages of {@link CairnClient#list(Keys)}. */
  public CompletableFuture<List<Entry>> list(Keys keys) {
    return call(cairn -> cairn.list(keys).stream().toList());
  }

  /** Runs {@link CairnClient#put(String, String)}. */
  public CompletableFuture<Long> put(String key, String value) {
    return call(cairn -> cairn.put(key, value));
  }

  /** Runs {@link CairnClient#delete(String)}. */
  public CompletableFuture<Boolean> delete(String key) {
    return call(cairn -> cairn.delete(key));
  }

  /** Runs {@link CairnClient#update(String, Function)}. */
  public CompletableFuture<String> update(String key, Function<Optional<String>, String> function) {
    return call(cairn -> cairn.update(key, function));
  }

  /** Runs {@link Transaction#commit}. */
  public CompletableFuture<Transaction.Result> commit(Transaction transaction) {
    return call(ignored -> transaction.commit());
  }

  /**
   * Runs {@link CairnClient#lock(String)}. Cancelling the future removes the caller from the lock's
   * wait queue.
   */
  public CompletableFuture<Lock> lock(String name) {
    return call(cairn -> cairn.lock(name));
  }

  /** Runs {@link Election#campaign(String)}. Cancelling the future withdraws the candidate. */
  public CompletableFuture<Leadership> campaign(String election, String value) {
    return call(cairn -> cairn.election(election).campaign(value));
  }

  /**
   * Runs an arbitrary blocking operation. The operation may still return a result after the future
   * has been cancelled or has timed out. Such a result is closed if it is {@link AutoCloseable}, as
   * a lock is.
   */
  public <T> CompletableFuture<T> call(Function<CairnClient, T> operation) {
    CompletableFuture<T> future = new CompletableFuture<>();
    Runnable traced = traced(() -> run(operation, future));
    Thread worker = Thread.ofVirtual().name("cairn-client").start(traced);
    var unused =
        future.whenComplete((value, failure) -> {
          // Interrupt the worker only after a cancellation or timeout. If the operation itself
          // failed, the worker is already running the future's callbacks, which must not be
          // interrupted.
          if (failure instanceof CancellationException || failure instanceof TimeoutException) {
            worker.interrupt();
          }
        });
    return future;
  }

  /** A client of an embedded store may have only its own jar and the SPI, and no OpenTelemetry. */
  private static Runnable traced(Runnable task) {
    try {
      return Context.current().wrap(task);
    } catch (NoClassDefFoundError e) {
      return task;
    }
  }

  private <T> void run(Function<CairnClient, T> operation, CompletableFuture<T> future) {
    try {
      T result = operation.apply(client);
      if (!future.complete(result) && result instanceof AutoCloseable unwanted) {
        unwanted.close();
      }
    } catch (Exception | Error e) {
      future.completeExceptionally(e);
    }
  }
}
