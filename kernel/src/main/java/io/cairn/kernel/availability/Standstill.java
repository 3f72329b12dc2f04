// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.availability;

import io.cairn.spi.environment.OnLane;

/** Counts the ticks for which a number has not changed, although it should have. */
@OnLane("availability")
final class Standstill {
  private long last;
  private long ticks;

  void tick(long value, boolean isChangeDue) {
    ticks = value == last && isChangeDue ? ticks + 1 : 0;
    last = value;
  }

  long ticks() {
    return ticks;
  }
}
