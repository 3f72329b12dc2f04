// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks;

import io.cairn.benchmarks.load.LoadResult;

/**
 * The values of one server in one repetition of a row. Values that a row does not have are NaN.
 *
 * @param value the measured value, in the unit of the row
 * @param p99Micros the latency that 99 % of the requests do not exceed
 * @param cpuMicros server CPU per request
 * @param generatorShare the load generator's share of a core
 */
record Sample(double value, double p99Micros, double cpuMicros, double generatorShare) {
  /** A sample of the requests per second. */
  static Sample requests(LoadResult result) {
    return of(result.perSecond(), result);
  }

  /** A sample of the watch events per second. */
  static Sample events(LoadResult result) {
    return of(result.eventsPerSecond(), result);
  }

  /** A sample of the longest time without a response. */
  static Sample longestSilence(LoadResult result) {
    return of(result.longestSilenceMillis(), result);
  }

  /** A sample that does not come from a load, such as a size. */
  static Sample plain(double value) {
    return new Sample(value, Double.NaN, Double.NaN, Double.NaN);
  }

  /** A sample of {@code value}, with the latency and processor time of a load. */
  static Sample of(double value, LoadResult result) {
    return new Sample(
        value, result.p99Micros(), result.serverCpuMicros(), result.generatorCpuShare());
  }
}
