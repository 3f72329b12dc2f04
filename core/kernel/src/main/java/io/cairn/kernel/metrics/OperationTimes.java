// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.metrics;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.Histogram;
import io.cairn.spi.metrics.MetricSink;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/**
 * Measures the latency of each kind of operation. Successful and refused operations are measured
 * separately.
 */
@ThreadSafe
final class OperationTimes {
  private final Map<OperationKind, Outcomes> kinds = new EnumMap<>(OperationKind.class);

  private record Outcomes(Histogram refused, Histogram successful) {}

  /**
   * Creates the histograms. {@code bounds} is the number of bucket boundaries. The first boundary
   * is {@code firstBound} seconds, and each later boundary is twice the previous one.
   */
  OperationTimes(double firstBound, int bounds) {
    for (OperationKind kind : OperationKind.values()) {
      kinds.put(
          kind,
          new Outcomes(
              Histogram.ofSeconds(firstBound, bounds), Histogram.ofSeconds(firstBound, bounds)));
    }
  }

  Histogram of(OperationKind kind, boolean success) {
    Outcomes outcomes = Objects.requireNonNull(kinds.get(kind));
    return success ? outcomes.successful : outcomes.refused;
  }

  /** Returns how many operations of the given kind have been recorded. */
  long count(OperationKind kind) {
    return count(of(kind, false)) + count(of(kind, true));
  }

  private static long count(Histogram histogram) {
    return Arrays.stream(histogram.counts()).sum();
  }

  /**
   * Reports the histograms for each kind of operation that has occurred. {@code kindLabel} is the
   * name of the label that holds the kind.
   */
  void collect(MetricSink.Distributions into, String kindLabel, String... more) {
    kinds.forEach((kind, outcomes) -> {
      String[] labels = Arrays.copyOf(more, more.length + 4);
      labels[more.length] = kindLabel;
      labels[more.length + 1] = kind.label();
      labels[more.length + 2] = "success";
      labels[more.length + 3] = "false";
      if (count(outcomes.refused) > 0) {
        into.add(outcomes.refused, labels.clone());
      }
      if (count(outcomes.successful) > 0) {
        labels[more.length + 3] = "true";
        into.add(outcomes.successful, labels);
      }
    });
  }
}
