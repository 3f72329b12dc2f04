// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.load;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * The measurements of a run.
 *
 * @param requests the number of completed requests
 * @param seconds the duration of the measurement
 * @param p50Micros the median latency
 * @param p99Micros the latency that 99 % do not exceed
 * @param p999Micros the latency that 99.9 % do not exceed
 * @param maxMicros the longest latency
 * @param longestSilenceMillis the longest time without any response
 * @param failed requests that were refused, from the start of the run
 * @param lastFailure the error text of the last failure, empty if there was none
 * @param generatorCpuSeconds the CPU time of this process
 * @param events watch events received while measuring
 */
public record LoadResult(
    long requests,
    double seconds,
    double p50Micros,
    double p99Micros,
    double p999Micros,
    double maxMicros,
    double longestSilenceMillis,
    long failed,
    String lastFailure,
    double generatorCpuSeconds,
    long events) {

  /** Requests per second. */
  public double perSecond() {
    return requests / seconds;
  }

  /** Watch events per second, over all watchers. */
  public double eventsPerSecond() {
    return events / seconds;
  }

  /** The load generator's CPU time per request, in microseconds. */
  public double generatorCpuMicros() {
    return requests == 0 ? 0 : generatorCpuSeconds / requests * 1e6;
  }

  /** The share of one core that the generator used. */
  public double generatorCpuShare() {
    return generatorCpuSeconds / seconds;
  }

  /** A one-line summary. */
  public String line() {
    StringBuilder line = new StringBuilder();
    line.append(
        String.format(
            Locale.ROOT,
            "%.0f/s  p50 %.0f  p99 %.0f  p99.9 %.0f us  silent for %.1f ms",
            perSecond(),
            p50Micros,
            p99Micros,
            p999Micros,
            longestSilenceMillis));
    if (events > 0) {
      line.append(String.format(Locale.ROOT, "  events %.0f/s", eventsPerSecond()));
    }
    line.append(
        String.format(
            Locale.ROOT,
            "  generator %.1f us/request, %.0f %% of a core",
            generatorCpuMicros(),
            generatorCpuShare() * 100));
    if (failed > 0) {
      line.append("  FAILED ").append(failed).append(", last: ").append(lastFailure);
    }
    return line.toString();
  }

  /** Returns a map from each figure's name to its value, for JSON output. */
  public Map<String, Object> figures() {
    Map<String, Object> figures = new LinkedHashMap<>();
    figures.put("requests", requests);
    figures.put("seconds", seconds);
    figures.put("requestsPerSecond", perSecond());
    figures.put("p50Micros", p50Micros);
    figures.put("p99Micros", p99Micros);
    figures.put("p999Micros", p999Micros);
    figures.put("maxMicros", maxMicros);
    figures.put("longestSilenceMillis", longestSilenceMillis);
    figures.put("failed", failed);
    figures.put("generatorCpuMicrosPerRequest", generatorCpuMicros());
    figures.put("generatorCpuShare", generatorCpuShare());
    figures.put("eventsPerSecond", eventsPerSecond());
    return figures;
  }
}
