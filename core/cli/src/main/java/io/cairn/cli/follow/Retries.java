// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.operations.ToolException;
import io.cairn.spi.environment.EventLog;
import java.time.Duration;

/** Repeats a step after a {@link StepFailure}. Every step must therefore be idempotent. */
record Retries(Host host, EventLog log) {
  private static final long PAUSE_MILLIS = 100;
  private static final int PAUSES_MAX = 10;
  private static final int ATTEMPTS_PER_WARNING = 10;

  @FunctionalInterface
  interface Step<T> {
    T call() throws ToolException, InterruptedException;
  }

  @FunctionalInterface
  interface Action {
    void run() throws ToolException, InterruptedException;
  }

  static Step<Boolean> asStep(Action action) {
    return () -> {
      action.run();
      return true;
    };
  }

  void run(Action action) throws ToolException, InterruptedException {
    var _ = call(asStep(action));
  }

  <T> T call(Step<T> step) throws ToolException, InterruptedException {
    return attempts(Long.MAX_VALUE, step);
  }

  <T> T attempts(long attemptsMax, Step<T> step) throws ToolException, InterruptedException {
    for (long attempt = 1; ; attempt++) {
      try {
        return step.call();
      } catch (StepFailure failure) {
        if (failure.isPermanent() || attempt == attemptsMax) {
          throw new ToolException(failure.getMessage(), failure);
        }
        if (attempt % ATTEMPTS_PER_WARNING == 1) {
          log.warn("retrying", field("cause", failure.getMessage()));
        }
        host.sleep(Duration.ofMillis(PAUSE_MILLIS * Math.min(attempt, PAUSES_MAX)));
      }
    }
  }
}
