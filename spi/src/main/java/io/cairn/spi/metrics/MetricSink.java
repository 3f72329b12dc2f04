// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.metrics;

import io.cairn.spi.environment.OnLane;

/**
 * Receives the metric values during one scrape.
 *
 * <p>Labels are given as alternating names and values: {@code add(3, "method", "Put", "code",
 * "OK")}.
 */
@OnLane("metrics")
public interface MetricSink {
  /** Receives the values of one counter or gauge, each with its own labels. */
  @FunctionalInterface
  interface Values {
    /** Adds one value. */
    void add(double value, String... labels);

    /** Adds an integer value. Values above 2<sup>53</sup> may lose precision. */
    default void add(long value, String... labels) {
      add((double) value, labels);
    }
  }

  /** Receives the distributions of one histogram, each with its own labels. */
  @FunctionalInterface
  interface Distributions {
    /** Adds one distribution. */
    void add(Histogram histogram, String... labels);
  }

  /** Declares a counter, which counts events since the process started. */
  Values counter(String name, String help);

  /** Declares a gauge, which shows a current value. */
  Values gauge(String name, String help);

  /** Declares a histogram. */
  Distributions histogram(String name, String help);

  /**
   * Reports a summary: the number of observations and their sum. A sink that does not support
   * summaries publishes two counters instead.
   */
  default void summary(String name, String help, double sum, long count) {
    counter(name + "_sum", help).add(sum);
    counter(name + "_count", help).add(count);
  }
}
