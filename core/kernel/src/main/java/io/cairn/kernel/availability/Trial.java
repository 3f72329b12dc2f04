// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.availability;

import io.cairn.spi.environment.OnLane;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Times an operation in ticks, and repeats it until it succeeds. One attempt runs at a time. */
@OnLane("availability")
final class Trial {
  final Lag lag = new Lag();

  private final Supplier<CompletableFuture<?>> operation;
  private @Nullable CompletableFuture<?> attempt;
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
      lag.tick(false);
      if (attempt.isCompletedExceptionally()) {
        attempt = operation.get();
      } else if (attempt.isDone()) {
        attempt = null;
        lag.tick(true);
        sinceSuccess = 0;
      }
    }
    if (attempt == null && (isUrgent || sinceSuccess + 1 >= Ticks.ELECTION)) {
      attempt = operation.get();
    }
  }

  /** Whether the operation has just succeeded, and quickly. */
  boolean isPrompt() {
    return Math.max(lag.ticks(), sinceSuccess) <= Ticks.PROMPT;
  }
}
