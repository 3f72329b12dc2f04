// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.ThreadSafe;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The one thread on which a client's connections and requests live. */
@ThreadSafe
final class Loop implements Executor {
  private final ScheduledExecutorService executor;
  private final Thread thread;

  Loop(ScheduledExecutorService executor) {
    this.executor = executor;
    this.thread = CompletableFuture.supplyAsync(Thread::currentThread, executor).join();
  }

  Thread thread() {
    return thread;
  }

  /** Drops the task if the loop has stopped, by which time every request has been failed. */
  @Override
  public void execute(Runnable task) {
    var unused = offer(task);
  }

  /** Queues a task, and returns false if the loop has stopped. */
  boolean offer(Runnable task) {
    try {
      executor.execute(task);
      return true;
    } catch (RejectedExecutionException stopped) {
      return false;
    }
  }

  /**
   * Asks the loop from another thread, and returns {@code otherwise} if it does not respond within
   * a second.
   */
  <T> T ask(Supplier<T> question, T otherwise) {
    return CompletableFuture.supplyAsync(question, this)
        .completeOnTimeout(otherwise, 1, TimeUnit.SECONDS)
        .join();
  }

  /** Returns a timer, which only the loop may use. */
  Timer newTimer() {
    return new Timer();
  }

  /** Holds at most one delayed task. */
  @OnLane("cairn-client-io")
  final class Timer {
    private @Nullable Future<?> pending;

    void set(long nanos, Runnable task) {
      cancel();
      pending = executor.schedule(task, nanos, TimeUnit.NANOSECONDS);
    }

    void cancel() {
      if (pending != null) {
        pending.cancel(false);
        pending = null;
      }
    }
  }
}
