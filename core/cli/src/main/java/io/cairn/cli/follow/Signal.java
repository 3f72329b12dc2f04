// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import io.cairn.spi.environment.ThreadSafe;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/** A condition variable whose waiters block in the {@link Host}. */
@ThreadSafe
final class Signal {
  private final Host host;
  private final AtomicReference<CompletableFuture<Boolean>> next =
      new AtomicReference<>(new CompletableFuture<>());

  Signal(Host host) {
    this.host = host;
  }

  /** Makes all waiters test their conditions again. */
  void raise() {
    next.getAndSet(new CompletableFuture<>()).complete(true);
  }

  /** Returns whether {@code condition} became true in time. */
  boolean await(BooleanSupplier condition, Duration timeout) throws InterruptedException {
    long beganNanos = host.nanos();
    for (var raised = next.get(); !condition.getAsBoolean(); raised = next.get()) {
      if (!host.await(raised, timeout.minus(host.since(beganNanos)))) {
        return false;
      }
    }
    return true;
  }
}
