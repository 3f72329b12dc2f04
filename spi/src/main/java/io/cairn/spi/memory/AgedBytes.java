// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.memory;

/**
 * Tracks a number of bytes and how long they have been held, in constant time and space.
 *
 * <p>Time is divided into periods of {@link #FULL_WEIGHT_TICKS}. Each byte has a weight, which
 * grows with the byte's age and reaches its maximum after one period. Ages are therefore tracked
 * only for bytes from the current and the previous period. This class is not thread-safe.
 */
final class AgedBytes {
  /** A byte reaches its maximum weight after it has been held for this many ticks. */
  static final int FULL_WEIGHT_TICKS = 64;

  /** Converts nanoseconds to ticks. A tick lasts 2^24 ns, about 17 ms. */
  private static final int TICK_SHIFT = 24;

  private long total;
  private long period = Long.MIN_VALUE / 2;
  private Period current = new Period();
  private Period previous = new Period();

  private static final class Period {
    long bytes;

    /**
     * The sum of {@code change * tick} over all changes in this period. The sum may overflow, but
     * the ages derived from it are still correct.
     */
    long byteTicks;

    long weight(long tick) {
      return Math.clamp(((tick + 1) * bytes - byteTicks) / FULL_WEIGHT_TICKS, 0, bytes);
    }
  }

  long total() {
    return total;
  }

  /**
   * Adds {@code change} bytes that have been held since {@code sinceNanos}. A negative change
   * removes them.
   */
  void add(long change, long sinceNanos) {
    long tick = sinceNanos >> TICK_SHIFT;
    long age = advanceTo(tick);
    total += change;
    if (age <= 1) {
      Period own = age == 0 ? current : previous;
      own.bytes += change;
      own.byteTicks += change * tick;
    }
  }

  /**
   * Returns the number of held bytes, weighted by age. A byte's weight grows from 1/64 to 1 as it
   * ages.
   */
  long weight(long nowNanos) {
    long tick = nowNanos >> TICK_SHIFT;
    var unused = advanceTo(tick);
    return total - current.bytes - previous.bytes + current.weight(tick) + previous.weight(tick);
  }

  /**
   * Starts a new period if {@code tick} is past the end of the current period. Returns how many
   * periods ago {@code tick} was: 0 for the current period, 1 for the previous period, and so on.
   */
  private long advanceTo(long tick) {
    long own = Math.floorDiv(tick, FULL_WEIGHT_TICKS);
    if (own > period) {
      previous = own == period + 1 ? current : new Period();
      current = new Period();
      period = own;
    }
    return period - own;
  }
}
