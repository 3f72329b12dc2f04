// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Polls for a condition that no {@code Future} signals. The test's timeout interrupts the wait. */
final class Await {
  private Await() {}

  static void until(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      new CompletableFuture<>().completeOnTimeout(true, 2, TimeUnit.MILLISECONDS).join();
      assertThat(Thread.currentThread().isInterrupted()).as("the wait was interrupted").isFalse();
    }
  }
}
