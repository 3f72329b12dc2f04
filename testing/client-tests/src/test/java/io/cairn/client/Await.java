// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Polls for a condition that no {@code Future} signals. The test's timeout interrupts the wait. */
final class Await {
  private Await() {}

  /** Like {@link #until}, but fails with the expectation after a minute. */
  static void within(String expectation, BooleanSupplier condition) {
    var deadline = new CompletableFuture<>().completeOnTimeout(true, 1, TimeUnit.MINUTES);
    until(() -> {
      assertThat(deadline).as(expectation).isNotDone();
      return condition.getAsBoolean();
    });
  }

  static void until(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      new CompletableFuture<>().completeOnTimeout(true, 2, TimeUnit.MILLISECONDS).join();
      assertThat(Thread.currentThread().isInterrupted()).as("the wait was interrupted").isFalse();
    }
  }
}
