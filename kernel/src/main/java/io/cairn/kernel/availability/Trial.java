// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.availability;

import io.cairn.spi.environment.OnLane;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Times an operation in ticks, and repeats it until it succeeds. One attempt runs at a time. */
@OnLane("availability")
final class Trial {
  private final Supplier<CompletableFuture<?>> operation;
  private @Nullable CompletableFuture<?> attempt;
  private long waited;
  private long took;
  private long sinceSuccess = Ticks.ELECTION;

  Trial(Supplier<CompletableFuture<?>> operation) {
    this.operation = operation;
  }

  /**
   * Looks at the attempt. The next begins at once if it is urgent, or after an election timeout.
   */
  void tick(boolean isUrgent) {
    sinceSuccess++;
    if (attempt != null) {
      waited++;
      if (attempt.isCompletedExceptionally()) {
        attempt = operation.get();
      } else if (attempt.isDone()) {
        attempt = null;
        took = waited;
        waited = 0;
        sinceSuccess = 0;
      }
    }
    if (attempt == null && (isUrgent || sinceSuccess + 1 >= Ticks.ELECTION)) {
      attempt = operation.get();
    }
  }

  long waited() {
    return waited;
  }

  long lag() {
    return Math.max(waited, took);
  }

  /** Whether the operation has just succeeded, and quickly. */
  boolean isPrompt() {
    return Math.max(took, sinceSuccess) <= Ticks.PROMPT;
  }
}
