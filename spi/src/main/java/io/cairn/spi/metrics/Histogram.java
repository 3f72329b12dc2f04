// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.metrics;

import io.cairn.spi.environment.ThreadSafe;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts recorded values in buckets. Any thread may record, without a lock and without allocation.
 */
@ThreadSafe
public final class Histogram {
  private static final double NANOS_PER_SECOND = 1e9;

  /**
   * A recorded value is divided by this number before it is published. For example, 1e9 converts
   * nanoseconds to seconds. Division is more accurate than multiplication by the reciprocal.
   */
  private final double divisor;

  private final double[] bounds;

  /** The upper bounds of the buckets, in the unit in which values are recorded. */
  private final long[] limits;

  /** One counter per bound, and one more for values above all bounds. */
  private final LongAdder[] counts;

  private final LongAdder sum = new LongAdder();

  // The consumer that receives each recorded value. It is set by forward() and read by the threads
  // that record values. Earlier values are not forwarded, and appear only in {@code counts}.
  private final AtomicReference<@Nullable DoubleConsumer> listener = new AtomicReference<>();

  private Histogram(double divisor, double[] bounds) {
    this.divisor = divisor;
    this.bounds = bounds;
    this.limits = new long[bounds.length];
    for (int i = 0; i < bounds.length; i++) {
      limits[i] = Math.round(bounds[i] * divisor);
    }
    this.counts =
        Stream.generate(LongAdder::new).limit(bounds.length + 1L).toArray(LongAdder[]::new);
  }

  /**
   * Creates a histogram of durations, which are recorded in nanoseconds and published in seconds.
   *
   * @param first the first bound, in seconds; each further bound is twice the previous bound
   * @param count the number of bounds
   */
  public static Histogram ofSeconds(double first, int count) {
    return doubling(NANOS_PER_SECOND, first, count);
  }

  /**
   * Creates a histogram with {@code count} bucket bounds. The bounds start at {@code first} and
   * double each time.
   *
   * @param divisor converts recorded values to the unit of the bounds, for example 1e9 if values
   *     are in nanoseconds and bounds are in seconds
   */
  public static Histogram doubling(double divisor, double first, int count) {
    double[] bounds = new double[count];
    double bound = first;
    for (int i = 0; i < count; i++) {
      bounds[i] = bound;
      bound *= 2;
    }
    return new Histogram(divisor, bounds);
  }

  /** Creates a histogram of durations. The bucket bounds are in seconds, in ascending order. */
  public static Histogram ofSeconds(double... bounds) {
    return new Histogram(NANOS_PER_SECOND, bounds.clone());
  }

  /** Records one value. */
  public void record(long value) {
    record(value, 1);
  }

  /** Records the same value several times, for example for entries that were applied together. */
  public void record(long value, long times) {
    int i = 0;
    while (i < limits.length && value > limits[i]) {
      i++;
    }
    counts[i].add(times);
    sum.add(value * times);
    DoubleConsumer forwarded = listener.get();
    if (forwarded != null) {
      for (long n = 0; n < times; n++) {
        forwarded.accept(value / divisor);
      }
    }
  }

  /** The inclusive upper bounds of the buckets. The last bucket is unbounded and is not listed. */
  public double[] bounds() {
    return bounds.clone();
  }

  /**
   * The number of values in each bucket. The counts are not cumulative: their sum is the total
   * number of values.
   */
  public long[] counts() {
    long[] now = new long[counts.length];
    for (int i = 0; i < now.length; i++) {
      now[i] = counts[i].sum();
    }
    return now;
  }

  /** The sum of all values. */
  public double sum() {
    return sum.sum() / divisor;
  }

  /**
   * Registers a consumer for all values recorded from now on. The consumer runs on the recording
   * thread. Consumers that were registered earlier still receive each value.
   */
  public void forward(DoubleConsumer further) {
    var unused =
        listener.updateAndGet(former -> former == null ? further : former.andThen(further));
  }
}
