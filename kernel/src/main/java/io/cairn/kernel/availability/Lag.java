// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.availability;

import io.cairn.spi.environment.OnLane;

/** Measures how many ticks one index takes to get to where another was. */
@OnLane("availability")
final class Lag {
  private long awaited;
  private long waited;
  private long took;

  void tick(long ahead, long behind) {
    if (behind < awaited) {
      waited++;
    } else {
      took = waited;
      waited = 0;
      awaited = ahead;
    }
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
