// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks;

import io.cairn.benchmarks.load.LoadResult;

/**
 * A single measurement of one server, for one row of the report. Values that do not apply to the
 * row are NaN.
 *
 * @param value the measured value, in the unit of the row
 * @param p99Micros the 99th percentile of the request latency
 * @param generatorShare the load generator's CPU use, as a fraction of one core
 */
record Sample(double value, double p99Micros, double generatorShare) {
  /** Creates a sample whose value is the number of requests per second. */
  static Sample requests(LoadResult result) {
    return of(result.perSecond(), result);
  }

  /** Creates a sample whose value is the number of watch events per second. */
  static Sample events(LoadResult result) {
    return of(result.eventsPerSecond(), result);
  }

  /** Creates a sample whose value is the longest time without a response. */
  static Sample longestSilence(LoadResult result) {
    return of(result.longestSilenceMillis(), result);
  }

  /** Creates a sample without latency or CPU figures, for a value such as a size. */
  static Sample plain(double value) {
    return new Sample(value, Double.NaN, Double.NaN);
  }

  /**
   * Creates a sample with the given value. The latency and CPU figures are taken from {@code
   * result}.
   */
  static Sample of(double value, LoadResult result) {
    return new Sample(value, result.p99Micros(), result.generatorCpuShare());
  }
}
