// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.environment.ActsAs;
import io.cairn.spi.storage.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps of a start one after another, without blocking between them. A step ends by
 * calling {@link #after} or {@link #end}, or by throwing. Defects and errors are not caught.
 */
record Steps(
    Executor executor,
    CompletableFuture<StartResult> result,
    Function<Throwable, StartResult> whenFailed) {
  /** Continues the start with a value that it has waited for. */
  interface Step<T extends @Nullable Object> {
    void run(T value) throws IOException;
  }

  /**
   * Runs {@code next} when {@code awaited} is complete, which may be at once. If it fails, so does
   * the start.
   */
  @ActsAs("any")
  <T extends @Nullable Object> void after(CompletableFuture<T> awaited, Step<T> next) {
    if (result.isDone()) {
      return;
    }
    if (!awaited.isDone()) {
      var _ = awaited.whenComplete((_, _) -> executor.execute(() -> after(awaited, next)));
      return;
    }
    try {
      next.run(awaited.join());
    } catch (CompletionException
        | UncheckedIOException
        | IOException
        | StorageException
        | ConsensusException
        | IllegalStateException e) {
      end(whenFailed.apply(unwrap(e)));
    }
  }

  /** Like {@link #after}. The result completes when {@code next} has run. */
  <T extends @Nullable Object> CompletableFuture<?> then(
      CompletableFuture<T> awaited, Step<T> next) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    after(
        awaited,
        value -> {
          next.run(value);
          done.complete(true);
        });
    return done;
  }

  private static Throwable unwrap(Throwable failure) {
    if (failure instanceof Error error) {
      throw error;
    }
    boolean isWrapper =
        failure instanceof CompletionException || failure instanceof UncheckedIOException;
    return isWrapper && failure.getCause() != null ? unwrap(failure.getCause()) : failure;
  }

  /** Returns {@code work}, which is cancelled when the start ends. */
  <T extends @Nullable Object> CompletableFuture<T> untilEnd(CompletableFuture<T> work) {
    var _ = result.thenRun(() -> work.cancel(false));
    return work;
  }

  /** Ends the start, unless it has ended. No further step runs. */
  void end(StartResult outcome) {
    result.complete(outcome);
  }
}
