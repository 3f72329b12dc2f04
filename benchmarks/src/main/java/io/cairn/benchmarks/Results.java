// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** The samples measured on Cairn and on etcd, grouped by report row. */
final class Results {
  private final Map<Row, Pair> pairs = new LinkedHashMap<>();

  /** The samples of one row, in the order in which they were taken. */
  private record Pair(List<Sample> cairn, List<Sample> etcd) {}

  /**
   * One row in the table of results.
   *
   * @param ratio the median of the Cairn/etcd ratios; each ratio compares two samples that were
   *     taken back to back
   * @param p99Ratio the median ratio of the p99 latencies
   * @param cpuRatio the median ratio of the CPU time per request
   */
  record Line(
      Row row,
      int samples,
      double etcd,
      double cairn,
      double ratio,
      double p99Ratio,
      double etcdCpuMicros,
      double cairnCpuMicros,
      double cpuRatio,
      double generatorShareMax) {}

  /**
   * Records a sample for a row. The sample was measured on Cairn if {@code cairn} is true, and
   * otherwise on etcd.
   */
  void add(boolean cairn, Row row, Sample sample) {
    Pair pair = pairs.computeIfAbsent(row, _ -> new Pair(new ArrayList<>(), new ArrayList<>()));
    (cairn ? pair.cairn() : pair.etcd()).add(sample);
  }

  /**
   * Returns the rows that have samples from both servers. The rows are in the order in which they
   * were first measured.
   */
  List<Line> lines() {
    List<Line> lines = new ArrayList<>();
    pairs.forEach((row, pair) -> {
      if (!pair.cairn().isEmpty() && !pair.etcd().isEmpty()) {
        lines.add(line(row, pair));
      }
    });
    return lines;
  }

  /** Returns all samples for JSON output, grouped by row and then by server. */
  Map<String, Object> samples() {
    Map<String, Object> rows = new LinkedHashMap<>();
    pairs.forEach((row, pair) -> {
      Map<String, Object> servers = new LinkedHashMap<>();
      servers.put("unit", row.kind().unit().label());
      servers.put("etcd", pair.etcd().stream().map(Results::figures).toList());
      servers.put("cairn", pair.cairn().stream().map(Results::figures).toList());
      rows.put(row.name(), servers);
    });
    return rows;
  }

  /** The middle value, or the mean of the two middle values. */
  static double median(double... values) {
    double[] sorted = values.clone();
    Arrays.sort(sorted);
    int half = sorted.length / 2;
    return sorted.length % 2 == 1 ? sorted[half] : (sorted[half - 1] + sorted[half]) / 2;
  }

  private static Line line(Row row, Pair pair) {
    double generatorShareMax =
        Math.max(
            pair.cairn().stream().mapToDouble(Sample::generatorShare).max().orElse(Double.NaN),
            pair.etcd().stream().mapToDouble(Sample::generatorShare).max().orElse(Double.NaN));
    return new Line(
        row,
        Math.min(pair.cairn().size(), pair.etcd().size()),
        median(pair.etcd(), Sample::value),
        median(pair.cairn(), Sample::value),
        ratio(pair, Sample::value),
        ratio(pair, Sample::p99Micros),
        median(pair.etcd(), Sample::cpuMicros),
        median(pair.cairn(), Sample::cpuMicros),
        ratio(pair, Sample::cpuMicros),
        generatorShareMax);
  }

  private static double median(List<Sample> samples, ToDoubleFunction<Sample> figure) {
    return median(samples.stream().mapToDouble(figure).toArray());
  }

  private static double ratio(Pair pair, ToDoubleFunction<Sample> figure) {
    double[] ratios = new double[Math.min(pair.cairn().size(), pair.etcd().size())];
    for (int i = 0; i < ratios.length; i++) {
      ratios[i] =
          figure.applyAsDouble(pair.cairn().get(i)) / figure.applyAsDouble(pair.etcd().get(i));
    }
    return median(ratios);
  }

  /** Converts a sample to a map for JSON output. */
  static Map<String, Object> figures(Sample sample) {
    Map<String, Object> figures = new LinkedHashMap<>();
    figures.put("value", sample.value());
    if (!Double.isNaN(sample.cpuMicros())) {
      figures.put("p99Micros", sample.p99Micros());
      figures.put("serverCpuMicrosPerRequest", sample.cpuMicros());
      figures.put("generatorCpuShare", sample.generatorShare());
    }
    return figures;
  }
}
