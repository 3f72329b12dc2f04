// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import io.cairn.cli.command.ToolException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs steps on other threads, with retries. The owner only waits, so a timeout, a signal or the
 * failure of any task reaches it at once.
 */
final class Tasks implements AutoCloseable {
  private final Retries retries;
  private final ExecutorService threads =
      Executors.newCachedThreadPool(Thread.ofPlatform().name("cairn-follow").daemon().factory());
  private final BlockingQueue<FutureTask<?>> finished = new LinkedBlockingQueue<>();

  Tasks(Retries retries) {
    this.retries = retries;
  }

  /** Repeats {@code action} in the background until it fails for good. */
  void repeat(Retries.Action action) {
    var _ =
        start(() -> {
          while (!Thread.interrupted()) {
            retries.run(action);
          }
          throw new InterruptedException();
        });
  }

  void run(Retries.Action action) throws ToolException, InterruptedException {
    var _ = call(Retries.asStep(action));
  }

  <T> T call(Retries.Step<T> step) throws ToolException, InterruptedException {
    return result(start(step), finished.take());
  }

  <T> T call(Retries.Step<T> step, Duration timeout)
      throws ToolException, InterruptedException, TimeoutException {
    FutureTask<T> task = start(step);
    FutureTask<?> first = finished.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
    if (first == null) {
      throw new TimeoutException();
    }
    return result(task, first);
  }

  /** Interrupts all tasks, without waiting for them. */
  void cancel() {
    var _ = threads.shutdownNow();
  }

  @Override
  public void close() {
    cancel();
    threads.close();
  }

  private <T> FutureTask<T> start(Retries.Step<T> step) {
    FutureTask<T> task = new FutureTask<>(() -> retries.call(step));
    threads.execute(() -> {
      task.run();
      finished.add(task);
    });
    return task;
  }

  /**
   * The task that finished {@code first} is either the awaited one, or a background task that has
   * failed.
   */
  private static <T> T result(FutureTask<T> awaited, FutureTask<?> first)
      throws ToolException, InterruptedException {
    try {
      var _ = first.get();
      return awaited.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof ToolException failure) {
        throw failure;
      }
      throw new IllegalStateException("a task has failed unexpectedly", e);
    }
  }
}
