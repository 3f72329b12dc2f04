// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Computes randomized exponential backoff delays, so that competing clients do not retry at the
 * same time.
 */
final class Backoff {
  private static final long FIRST_NANOS = 1_000_000;

  /**
   * The maximum number of times that the delay doubles. This caps the delay at about a quarter of a
   * second.
   */
  private static final int DOUBLINGS_MAX = 8;

  private Backoff() {}

  /** Returns the backoff delay after {@code attempt} has failed. Attempts are numbered from 0. */
  static long nanos(int attempt) {
    return ThreadLocalRandom.current()
        .nextLong(FIRST_NANOS << Math.clamp(attempt, 0, DOUBLINGS_MAX));
  }

  /**
   * Returns the delay for a task that may fail for hours, and in thousands of copies. It grows to a
   * second.
   */
  static long backgroundNanos(int attempt) {
    return 4 * nanos(attempt);
  }

  static void pause(int attempt, Supplier<String> action) {
    try {
      TimeUnit.NANOSECONDS.sleep(nanos(attempt));
    } catch (InterruptedException e) {
      throw CairnException.interrupted(action.get(), false);
    }
  }
}
