// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.explore;

import io.cairn.conformancetests.internal.Thrown;
import io.cairn.conformancetests.internal.Timeouts;
import io.cairn.conformancetests.report.BrokenRule;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

/** Calls an engine on a new thread, so that a deadlock becomes a failure with a stack trace. */
final class Task {
  private static final long SECONDS_MAX = Timeouts.STEP.toSeconds();

  private final FutureTask<Boolean> result;
  private final Thread thread;

  Task(Runnable work) {
    result = new FutureTask<>(work, true);
    thread = Thread.ofPlatform().daemon().name("explorer").start(result);
  }

  boolean isRunnable() {
    return thread.getState() == Thread.State.RUNNABLE;
  }

  /** Waits for the work, and throws its failure as a {@link BrokenRule}. */
  void join() {
    join(() -> 0);
  }

  /** Waits for as long as {@code progress} keeps changing. */
  void join(IntSupplier progress) {
    int before = progress.getAsInt();
    try {
      result.get(SECONDS_MAX, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw blame(Objects.requireNonNullElse(e.getCause(), e));
    } catch (TimeoutException e) {
      if (progress.getAsInt() != before) {
        join(progress);
        return;
      }
      e.setStackTrace(thread.getStackTrace());
      thread.interrupt();
      throw new BrokenRule(
          Subject.ANY_RULE,
          "the step has not ended after %d s; it is at %s. %s"
              .formatted(
                  SECONDS_MAX, Stream.of(e.getStackTrace()).limit(8).toList(), Timeouts.IF_SLOW),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while a history was running", e);
    }
  }

  static BrokenRule blame(Throwable thrown) {
    return thrown instanceof BrokenRule broken
        ? broken
        : new BrokenRule(Subject.ANY_RULE, "the engine throws " + Thrown.describe(thrown), thrown);
  }
}
