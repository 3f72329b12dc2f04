// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.call;

import java.util.concurrent.TimeUnit;

/** Parses the {@code grpc-timeout} header, which consists of up to eight digits and a unit. */
public final class GrpcTimeout {
  /** The value that {@link #parseNanos} returns for an invalid timeout. */
  public static final long MALFORMED = -1;

  private static final int DIGITS_MAX = 8;

  /**
   * The maximum timeout, about 73 years. The limit ensures that subtracting two deadlines cannot
   * overflow.
   */
  private static final long NANOS_MAX = Long.MAX_VALUE / 4;

  private GrpcTimeout() {}

  /** Parses {@code text} into nanoseconds, or returns {@link #MALFORMED}. */
  public static long parseNanos(String text) {
    int digits = text.length() - 1;
    if (digits < 1 || digits > DIGITS_MAX) {
      return MALFORMED;
    }
    long count = 0;
    for (int i = 0; i < digits; i++) {
      char digit = text.charAt(i);
      if (digit < '0' || digit > '9') {
        return MALFORMED;
      }
      count = count * 10 + (digit - '0');
    }
    long nanos =
        switch (text.charAt(digits)) {
          case 'H' -> TimeUnit.HOURS.toNanos(count);
          case 'M' -> TimeUnit.MINUTES.toNanos(count);
          case 'S' -> TimeUnit.SECONDS.toNanos(count);
          case 'm' -> TimeUnit.MILLISECONDS.toNanos(count);
          case 'u' -> TimeUnit.MICROSECONDS.toNanos(count);
          case 'n' -> count;
          default -> MALFORMED;
        };
    return Math.min(nanos, NANOS_MAX);
  }
}
