// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.availability;

import io.cairn.spi.environment.OnLane;

/** Measures waits in ticks. */
@OnLane("availability")
final class Lag {
  private long awaited;
  private long waited;
  private long took;

  /** Measures how long {@code position} takes to reach where {@code goal} was as the wait began. */
  void follow(long position, long goal) {
    boolean hasArrived = position >= awaited;
    tick(hasArrived);
    if (hasArrived) {
      awaited = goal;
    }
  }

  /** Continues the present wait, or ends it. */
  void tick(boolean isOver) {
    took = isOver ? waited : took;
    waited = isOver ? 0 : waited + 1;
  }

  /** The age of the present wait. */
  long waited() {
    return waited;
  }

  /** That age, or the duration of the last wait if that is longer. */
  long ticks() {
    return Math.max(waited, took);
  }
}
