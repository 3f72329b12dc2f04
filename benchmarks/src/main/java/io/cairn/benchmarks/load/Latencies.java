// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.load;

/**
 * A histogram of latencies with an error below one percent. Each power of two is divided into 128
 * equal buckets.
 */
final class Latencies {
  private static final int PART_BITS = 7;
  private static final int PARTS = 1 << PART_BITS;

  private final int[] counts = new int[(64 - PART_BITS) * PARTS];
  private long total;
  private long nanosMax;

  /** Records a latency, which must not be negative. */
  void add(long nanos) {
    counts[bucket(nanos)]++;
    total++;
    nanosMax = Math.max(nanosMax, nanos);
  }

  /** The number of recorded latencies. */
  long total() {
    return total;
  }

  /** The highest latency, in microseconds. */
  double microsMax() {
    return nanosMax / 1_000.0;
  }

  /**
   * Returns the latency at the quantile {@code share}, in microseconds, or 0 if no latency was
   * recorded.
   */
  double micros(double share) {
    long wanted = (long) Math.ceil(total * share);
    long passed = 0;
    for (int i = 0; i < counts.length; i++) {
      passed += counts[i];
      if (passed >= wanted && passed > 0) {
        return Math.min(middle(i), (double) nanosMax) / 1_000;
      }
    }
    return 0;
  }

  private static int bucket(long nanos) {
    int doublings = Math.max(0, 63 - PART_BITS - Long.numberOfLeadingZeros(nanos));
    return doublings * PARTS + (int) (nanos >>> doublings);
  }

  private static double middle(int bucket) {
    int doublings = Math.max(0, bucket / PARTS - 1);
    return ((long) (bucket - doublings * PARTS) << doublings) + ((1L << doublings) - 1) / 2.0;
  }
}
