// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.request;

import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Helpers that compose futures so that a failure is always a plain {@link StoreException}. The
 * JDK's own methods wrap the failure in another exception, which must not reach callers of the
 * store.
 */
public final class StoreFutures {
  private StoreFutures() {}

  /** A future that has failed with {@code reason}. */
  public static <R> CompletableFuture<R> refused(Reason reason) {
    return CompletableFuture.failedFuture(new StoreException(reason));
  }

  /**
   * Applies {@code next} to the stage's result and returns the outcome. If the stage fails, the
   * returned future fails in the same way.
   */
  public static <A, R> CompletableFuture<R> then(
      CompletionStage<A> stage, Function<A, CompletableFuture<R>> next) {
    CompletableFuture<R> future = new CompletableFuture<>();
    stage.whenComplete((result, failure) -> {
      if (failure != null) {
        future.completeExceptionally(unwrapped(failure));
        return;
      }
      run(future, () -> relay(next.apply(result), future));
    });
    return future;
  }

  /**
   * Like {@link #then}, for a step that waits before a write. A caller in this process leaves by
   * cancelling the returned future. The write is then not begun, or is cancelled too.
   */
  public static <R> CompletableFuture<R> thenWrite(
      CompletionStage<?> stage, Supplier<CompletableFuture<R>> write) {
    CompletableFuture<R> future = new CompletableFuture<>();
    relay(
        then(
            stage,
            _ -> {
              if (future.isCancelled()) {
                return future;
              }
              CompletableFuture<R> begun = write.get();
              var _ =
                  future.whenComplete((_, _) -> {
                    if (future.isCancelled()) {
                      begun.cancel(false);
                    }
                  });
              return begun;
            }),
        future);
    return future;
  }

  /**
   * Runs {@code step}, which is responsible for completing {@code future}, and fails the future if
   * the step throws. Otherwise an exception thrown in a callback would be lost, and the caller
   * would wait forever.
   */
  public static void run(CompletableFuture<?> future, Runnable step) {
    try {
      step.run();
    } catch (RuntimeException | Error failure) {
      future.completeExceptionally(unwrapped(failure));
    }
  }

  /** Completes {@code future} with the result or failure of {@code stage}. */
  public static <R> void relay(CompletionStage<R> stage, CompletableFuture<R> future) {
    BiConsumer<R, Throwable> pass =
        (result, failure) -> {
          if (failure != null) {
            future.completeExceptionally(unwrapped(failure));
          } else {
            future.complete(result);
          }
        };
    stage.whenComplete(pass);
  }

  /** Extracts the {@link StoreException} that caused a failure. Any other cause indicates a bug. */
  public static StoreException unwrapped(Throwable failure) {
    Throwable cause = cause(failure);
    return cause instanceof StoreException refusal
        ? refusal
        : new StoreException(new Reason.Internal(cause.toString()));
  }

  /**
   * Returns the underlying cause if {@code failure} is a {@code CompletionException} that wraps
   * one. Otherwise returns {@code failure} itself.
   */
  public static Throwable cause(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }
}
