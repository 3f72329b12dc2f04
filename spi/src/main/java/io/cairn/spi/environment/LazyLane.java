// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.environment;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A lane that is created on first use, so that a member has no thread for work that it never does.
 *
 * <p>This class is not a {@link Lane}, because a {@link Scheduler} accepts only the lanes that it
 * has created. Pass it the result of {@link #get}.
 */
@ThreadSafe
public final class LazyLane implements Supplier<Lane> {
  private final Scheduler scheduler;
  private final String name;

  // Written once, under the lock; read without it.
  private volatile @Nullable Lane lane;

  /** Prepares a lane of {@code scheduler} without creating it. */
  public LazyLane(Scheduler scheduler, String name) {
    this.scheduler = scheduler;
    this.name = name;
  }

  /** Returns the lane, and creates it if this is the first call. */
  @Override
  public Lane get() {
    Lane existing = lane;
    return existing != null ? existing : create();
  }

  /** Submits {@code task} to the lane. */
  public void execute(Runnable task) {
    get().execute(task);
  }

  /** Whether the lane has been created. If it has not, no task has been submitted. */
  public synchronized boolean isCreated() {
    return lane != null;
  }

  private synchronized Lane create() {
    if (lane == null) {
      lane = scheduler.lane(name);
    }
    return lane;
  }
}
