// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal;

import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Delayed, periodic and retried tasks on one lane, which stop together. */
@ThreadSafe
public final class TaskGroup {
  private final Scheduler scheduler;
  private final Lane lane;
  private final Set<Timer> timers = ConcurrentHashMap.newKeySet();

  // Any thread sets this, and the lane reads it before each task.
  private volatile boolean stopped;

  /** Creates a group on a lane of {@code scheduler}. */
  public TaskGroup(Scheduler scheduler, Lane lane) {
    this.scheduler = scheduler;
    this.lane = lane;
  }

  /** Lets no further task begin. This does not wait for a running one. */
  public void stop() {
    stopped = true;
    timers.forEach(Timer::cancel);
  }

  /** Runs {@code task} after the lane's queued tasks. */
  public void execute(Runnable task) {
    lane.execute(() -> run(task));
  }

  /** Runs {@code task} after a delay. */
  public Scheduler.Cancellable after(long delayNanos, Runnable task) {
    Timer timer = new Timer();
    timers.add(timer);
    timer.pending =
        scheduler.after(
            delayNanos,
            lane,
            () -> {
              timers.remove(timer);
              run(task);
            });
    return timer;
  }

  /** Runs {@code task} again and again, with a pause before each run. */
  public void every(long pauseNanos, Runnable task) {
    after(
        pauseNanos,
        () -> {
          task.run();
          every(pauseNanos, task);
        });
  }

  /** Like {@link #every}, but a run lasts until its stage completes or fails. */
  public void repeat(long pauseNanos, Supplier<? extends CompletionStage<?>> step) {
    after(pauseNanos, () -> whenDone(step.get(), (result, failure) -> repeat(pauseNanos, step)));
  }

  /** Like {@link Lane#whenDone}, unless the group has stopped by then. */
  public <T> void whenDone(CompletionStage<T> stage, BiConsumer<T, @Nullable Throwable> callback) {
    lane.whenDone(stage, (result, failure) -> run(() -> callback.accept(result, failure)));
  }

  /**
   * Repeats an attempt until it succeeds. The first attempt begins on the calling thread, and a
   * success does not wait for the lane. The result has the last failure if the group stops.
   *
   * @param goesOn decides on the lane whether another attempt follows a failure
   */
  public <T> CompletableFuture<T> retry(
      long pauseNanos,
      Supplier<? extends CompletionStage<T>> attempt,
      Predicate<Throwable> goesOn) {
    CompletableFuture<T> result = new CompletableFuture<>();
    new Runnable() {
      @Override
      public void run() {
        lane.whenDone(
            attempt.get().thenAccept(result::complete),
            (none, failure) -> {
              if (failure != null && !stopped && goesOn.test(failure)) {
                scheduler.after(pauseNanos, lane, () -> resume(failure));
              } else if (failure != null) {
                result.completeExceptionally(failure);
              }
            });
      }

      private void resume(Throwable failure) {
        if (stopped) {
          result.completeExceptionally(failure);
        } else {
          run();
        }
      }
    }.run();
    return result;
  }

  private void run(Runnable task) {
    if (!stopped) {
      task.run();
    }
  }

  private final class Timer implements Scheduler.Cancellable {
    // A stop that misses this write only leaves a timer whose task does nothing.
    private volatile Scheduler.Cancellable pending = () -> {};

    @Override
    public void cancel() {
      timers.remove(this);
      pending.cancel();
    }
  }
}
