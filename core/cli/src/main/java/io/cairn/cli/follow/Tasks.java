// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import io.cairn.operations.ToolException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Runs steps on other threads, with retries. The owner only waits, so a timeout, a signal or the
 * failure of any task reaches it at once.
 */
final class Tasks implements AutoCloseable {
  private record Running(Runnable interrupt, CompletableFuture<Boolean> exited) {}

  private final Retries retries;
  private final Host host;
  private final List<Running> running = new ArrayList<>();
  private final CompletableFuture<Boolean> firstFailure = new CompletableFuture<>();

  Tasks(Retries retries) {
    this.retries = retries;
    host = retries.host();
  }

  /** Runs the steps concurrently, and returns their results in order. */
  static <T> List<T> all(Retries retries, List<Retries.Step<T>> steps)
      throws ToolException, InterruptedException {
    try (Tasks tasks = new Tasks(retries)) {
      List<T> results = new ArrayList<>();
      for (CompletableFuture<T> task : steps.stream().map(tasks::start).toList()) {
        results.add(tasks.await(task, Host.FOREVER).orElseThrow());
      }
      return results;
    }
  }

  /** Returns the result of the quicker step, and cancels the other. */
  static <T> T first(Retries retries, Retries.Step<T> one, Retries.Step<T> other)
      throws ToolException, InterruptedException {
    try (Tasks tasks = new Tasks(retries)) {
      return tasks
          .await(tasks.start(one).applyToEither(tasks.start(other), result -> result), Host.FOREVER)
          .orElseThrow();
    }
  }

  /** Runs {@code cleanup} on a thread of its own, which no signal interrupts. */
  static void uninterrupted(Retries retries, Runnable cleanup) {
    var tasks = new Tasks(retries);
    var done = tasks.start(Retries.asStep(cleanup::run));
    retries.host().awaitUninterruptibly(done);
  }

  /** Repeats {@code action} in the background until it fails for good. */
  void repeat(Retries.Action action) {
    var _ =
        start(() -> {
          while (true) {
            retries.run(action);
          }
        });
  }

  void run(Retries.Action action) throws ToolException, InterruptedException {
    var _ = call(Retries.asStep(action));
  }

  <T> T call(Retries.Step<T> step) throws ToolException, InterruptedException {
    return call(step, Host.FOREVER).orElseThrow();
  }

  /** Returns nothing after the timeout. The step then runs until the tasks are cancelled. */
  <T> Optional<T> call(Retries.Step<T> step, Duration timeout)
      throws ToolException, InterruptedException {
    return await(start(step), timeout);
  }

  /** Interrupts all tasks, without waiting for them. */
  void cancel() {
    running.forEach(task -> task.interrupt().run());
  }

  @Override
  public void close() {
    cancel();
    running.forEach(task -> host.awaitUninterruptibly(task.exited()));
  }

  private <T> CompletableFuture<T> start(Retries.Step<T> step) {
    var result = new CompletableFuture<T>();
    Runnable interrupt =
        host.start(() -> {
          try {
            result.complete(retries.call(step));
          } catch (Throwable e) {
            firstFailure.completeExceptionally(e);
            result.completeExceptionally(e);
          }
        });
    running.removeIf(task -> task.exited().isDone());
    running.add(new Running(interrupt, result.handle((_, _) -> true)));
    return result;
  }

  private <T> Optional<T> await(CompletableFuture<T> task, Duration timeout)
      throws ToolException, InterruptedException {
    boolean isDone = host.await(CompletableFuture.anyOf(task, firstFailure), timeout);
    if (!firstFailure.isDone()) {
      return isDone ? Optional.of(task.resultNow()) : Optional.empty();
    }
    if (firstFailure.exceptionNow() instanceof ToolException failure) {
      throw failure;
    }
    throw new IllegalStateException("a task has failed unexpectedly", firstFailure.exceptionNow());
  }
}
