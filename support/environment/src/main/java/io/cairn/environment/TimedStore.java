// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import io.cairn.spi.archive.ObjectStore;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Applies a timeout to each call to an object store. Each call runs on a separate thread, and is
 * abandoned at the timeout or when the store is closed. So a hanging connection or network file
 * system cannot keep a member from stopping. Unchecked exceptions of the store become {@link
 * IOException}s, so a defective plugin cannot terminate the member.
 */
@ThreadSafe
public final class TimedStore implements ObjectStore {
  /**
   * The maximum number of calls in flight. An abandoned call holds on to its thread and the
   * object's data until the call returns.
   */
  private static final int CALLS_MAX = 4;

  private final ObjectStore store;
  private final Duration timeout;
  private final Semaphore calls = new Semaphore(CALLS_MAX);
  private final Set<FutureTask<?>> waiting = ConcurrentHashMap.newKeySet();
  private final ExecutorService threads =
      Executors.newCachedThreadPool(
          Thread.ofPlatform().name("cairn-archive-io").daemon().factory());

  /** Wraps {@code store}. Closing the wrapper also closes {@code store}. */
  public TimedStore(ObjectStore store, Duration timeout) {
    this.store = store;
    this.timeout = timeout;
  }

  @Override
  public void put(String name, Bytes content) throws IOException {
    var _ =
        call(
            () -> {
              store.put(name, content);
              return true;
            },
            () -> false);
  }

  @Override
  public Optional<Bytes> get(String name) throws IOException {
    return call(() -> store.get(name), () -> false);
  }

  @Override
  public void list(String prefix, String after, Predicate<String> visitor) throws IOException {
    Listing listing = new Listing(visitor);
    try {
      var _ =
          call(
              () -> {
                store.list(prefix, after, listing);
                return true;
              },
              listing::hasAdvanced);
    } finally {
      listing.end();
    }
  }

  @Override
  public void delete(String name) throws IOException {
    var _ =
        call(
            () -> {
              store.delete(name);
              return true;
            },
            () -> false);
  }

  @Override
  public void close() {
    threads.shutdown();
    waiting.forEach(call -> call.cancel(false));
    store.close();
  }

  /**
   * Runs {@code work} with a timeout. When the timeout expires, the {@code advances} callback
   * reports whether the work has made progress. If it has, the timeout starts again.
   */
  private <T> T call(Callable<T> work, BooleanSupplier advances) throws IOException {
    if (!calls.tryAcquire()) {
      throw new IOException("the object store has not responded to earlier requests");
    }
    AtomicBoolean begun = new AtomicBoolean();
    FutureTask<T> task =
        new FutureTask<>(() -> {
          begun.set(true);
          try {
            return work.call();
          } finally {
            calls.release();
          }
        });
    waiting.add(task);
    try {
      threads.execute(task);
      return await(task, advances);
    } catch (RejectedExecutionException | CancellationException e) {
      throw new IOException("the object store has been closed", e);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException failure
          ? failure
          : new IOException("the object store has failed: " + e.getCause(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the request to the object store was interrupted", e);
    } finally {
      waiting.remove(task);
      // Interrupt an abandoned call. A call that has not begun must still run to release its
      // permit.
      if (begun.get()) {
        task.cancel(true);
      }
    }
  }

  private <T> T await(Future<T> task, BooleanSupplier advances)
      throws IOException, ExecutionException, InterruptedException {
    while (true) {
      try {
        return task.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
      } catch (TimeoutException e) {
        if (!advances.getAsBoolean()) {
          throw new IOException(
              "the object store has not responded within " + timeout.toSeconds() + " s", e);
        }
      }
    }
  }

  /** Passes object names on to a visitor until the listing is abandoned. */
  private static final class Listing implements Predicate<String> {
    private final Predicate<String> visitor;

    // Guarded by this.
    private boolean advanced;
    private boolean ended;

    Listing(Predicate<String> visitor) {
      this.visitor = visitor;
    }

    @Override
    public synchronized boolean test(String name) {
      advanced = true;
      return !ended && visitor.test(name);
    }

    synchronized boolean hasAdvanced() {
      boolean result = advanced;
      advanced = false;
      return result;
    }

    synchronized void end() {
      ended = true;
    }
  }
}
