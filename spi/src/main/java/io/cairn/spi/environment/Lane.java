// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.environment;

import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A serial queue of tasks (X2, X3).
 *
 * <p><b>Threads.</b> Any thread may submit tasks. <b>Blocking.</b> Submitting never blocks. The
 * queue itself is unbounded; callers must limit how many tasks they submit. A typical caller puts
 * its work in a bounded inbox, and submits a single task to drain the inbox.
 */
@ThreadSafe
public interface Lane {
  /** The lane's name, which appears in metrics and thread names. */
  String name();

  /**
   * Runs {@code task} after all previously submitted tasks. The task is ignored if the lane has
   * stopped.
   */
  void execute(Runnable task);

  /**
   * Runs {@code callback} as a task when {@code stage} has completed. A callback of the stage
   * itself would hide its exception in another stage; a task's exception is reported (X3). The
   * failure is not wrapped in a {@link CompletionException}.
   */
  default <T> void whenDone(CompletionStage<T> stage, BiConsumer<T, @Nullable Throwable> callback) {
    stage.whenComplete((result, failure) -> {
      Throwable cause = failure instanceof CompletionException ? failure.getCause() : null;
      execute(() -> callback.accept(result, cause == null ? failure : cause));
    });
  }
}
