// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal;

import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Refuses a repeated name, so that a name in {@code OnLane} means one thread. The schedulers
 * themselves accept any name, because the SPI promises that to plugins.
 */
@ThreadSafe
public final class UniqueLanes implements Scheduler {
  private final Scheduler scheduler;
  private final Set<String> names = ConcurrentHashMap.newKeySet();

  /** Takes its lanes from {@code scheduler}. */
  public UniqueLanes(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  @Override
  public Lane lane(String name) {
    InvariantViolation.check(names.add(name), "the lane '" + name + "' is created only once");
    return scheduler.lane(name);
  }

  @Override
  public Cancellable after(long delayNanos, Lane lane, Runnable task) {
    return scheduler.after(delayNanos, lane, task);
  }

  @Override
  public int parallelism() {
    return scheduler.parallelism();
  }
}
