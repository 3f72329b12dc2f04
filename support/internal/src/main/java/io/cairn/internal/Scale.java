// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal;

import java.util.function.Supplier;

/**
 * Scales down fixed size limits and time intervals, so that even a short simulation with little
 * data reaches them.
 *
 * <p>Code that works in batches passes the batch size or interval through {@link #count}, {@link
 * #bytes} or {@link #nanos}. In production these methods return their argument. Scaling preserves
 * order: for two sizes, counts or intervals, {@code a <= b} remains true after scaling. A constant
 * that decides the result of a request, such as a limit that causes a refusal, must not be scaled.
 *
 * @param countMax the largest number of items in a batch
 * @param bytesDivisor the divisor of sizes. It is a power of two, so that a power-of-two size
 *     remains a power of two
 * @param timeDivisor the divisor of periods
 */
public record Scale(int countMax, int bytesDivisor, int timeDivisor) {
  /** The scale used in production. It changes nothing. */
  public static final Scale FULL = new Scale(Integer.MAX_VALUE, 1, 1);

  private static final ThreadLocal<Scale> CURRENT = ThreadLocal.withInitial(() -> FULL);

  // Whether any thread has set a scale. This flag lets production skip the thread-local lookup. The
  // flag is not volatile, because a scale affects only the thread that set it.
  private static boolean isUsed;

  /** Validates the settings. */
  public Scale {
    if (countMax < 1
        || bytesDivisor < 1
        || Integer.bitCount(bytesDivisor) != 1
        || timeDivisor < 1) {
      throw new IllegalArgumentException(
          "a scale needs a positive count, a power of two and a positive divisor, not %d, %d and %d"
              .formatted(countMax, bytesDivisor, timeDivisor));
    }
  }

  /** Runs {@code work} at this scale. Other threads are not affected. */
  public <T> T call(Supplier<T> work) {
    isUsed = true;
    Scale outer = CURRENT.get();
    CURRENT.set(this);
    try {
      return work.get();
    } finally {
      CURRENT.set(outer);
    }
  }

  /** Returns the scaled batch size, given the {@code usual} number of items in production. */
  public static int count(int usual) {
    return isUsed ? Math.min(usual, CURRENT.get().countMax) : usual;
  }

  /** The scaled value of a size that is {@code usual} bytes in production; at least 1. */
  public static int bytes(int usual) {
    return (int) bytes((long) usual);
  }

  /** The scaled value of a size that is {@code usual} bytes in production; at least 1. */
  public static long bytes(long usual) {
    return isUsed ? Math.ceilDiv(usual, CURRENT.get().bytesDivisor) : usual;
  }

  /**
   * Returns the number to hash in place of {@code key}. While counts are reduced, neighbours get
   * the same number, so that their hashes collide.
   */
  public static long hashed(long key) {
    return isUsed && CURRENT.get().countMax < FULL.countMax ? key & ~3 : key;
  }

  /** Scales a time interval. {@code usual} is the interval in production, in nanoseconds. */
  public static long nanos(long usual) {
    return isUsed ? Math.ceilDiv(usual, CURRENT.get().timeDivisor) : usual;
  }
}
