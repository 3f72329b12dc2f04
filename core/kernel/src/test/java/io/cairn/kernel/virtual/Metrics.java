// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.virtual;

import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;

/** Reads counters and gauges. */
public final class Metrics {
  private Metrics() {}

  /** Returns the sum of a metric's values. */
  public static double sum(MetricSource source, String wanted) {
    double[] sum = {0};
    source.collect(
        new MetricSink() {
          @Override
          public Values counter(String name, String help) {
            return (value, _) -> sum[0] += name.equals(wanted) ? value : 0;
          }

          @Override
          public Values gauge(String name, String help) {
            return counter(name, help);
          }

          @Override
          public Distributions histogram(String name, String help) {
            return (_, _) -> {};
          }
        });
    return sum[0];
  }
}
