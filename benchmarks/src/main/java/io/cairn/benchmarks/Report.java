// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * The samples of a comparison, by row and server. Each round measures every server once, back to
 * back, so a ratio is taken within each round, before the median.
 */
final class Report {
  private final List<String> baselines;
  private final Map<String, String> circumstances = new LinkedHashMap<>();
  private final Map<Row, Map<String, List<Sample>>> rows = new LinkedHashMap<>();

  /** Creates an empty report, which divides each figure by those of the named servers. */
  Report(List<String> baselines) {
    this.baselines = baselines;
  }

  /** Records a condition of the measurement. */
  void note(String name, String value) {
    circumstances.put(name, value);
  }

  void add(String server, Row row, Sample sample) {
    rows.computeIfAbsent(row, _ -> new LinkedHashMap<>())
        .computeIfAbsent(server, _ -> new ArrayList<>())
        .add(sample);
  }

  /** Returns a list of the conditions, and a table of medians. */
  String markdown() {
    StringBuilder text = new StringBuilder();
    circumstances.forEach((name, value) -> text.append("- %s: %s\n".formatted(name, value)));
    List<String> titles = new ArrayList<>(List.of("row", "what", "server", "n", "figure"));
    baselines.forEach(name -> Collections.addAll(titles, "to " + name, "p99 to " + name));
    titles.add("generator");
    text.append('\n').append(line(titles));
    text.append("|---|---|---|").repeat("--:|", titles.size() - 3).append('\n');
    rows.forEach((row, servers) ->
        servers.forEach(
            (server, samples) -> text.append(line(cells(row, server, samples, servers)))));
    return text.toString();
  }

  /** Returns the conditions and all samples, to be written as JSON. */
  Map<String, Object> json() {
    Map<String, Object> samples = new LinkedHashMap<>();
    rows.forEach((row, servers) -> {
      Map<String, Object> figures = new LinkedHashMap<>(servers);
      figures.put("unit", row.kind().unit().label());
      samples.put(row.name(), figures);
    });
    return Map.of("circumstances", circumstances, "samples", samples);
  }

  /** Formats a number with three significant digits, or as an integer above 1000. */
  static String figure(double value) {
    if (!Double.isFinite(value)) {
      return "-";
    }
    if (Math.abs(value) >= 100) {
      return String.format(Locale.ROOT, "%.0f", value);
    }
    return String.format(Locale.ROOT, Math.abs(value) >= 10 ? "%.1f" : "%.2f", value);
  }

  private List<String> cells(
      Row row, String server, List<Sample> samples, Map<String, List<Sample>> servers) {
    List<String> cells = new ArrayList<>(List.of(row.name(), row.kind().meaning(), server));
    cells.add(Integer.toString(samples.size()));
    cells.add(
        median(samples.stream().mapToDouble(Sample::value)) + " " + row.kind().unit().label());
    for (String baseline : baselines) {
      List<Sample> others = servers.getOrDefault(baseline, List.of());
      cells.add(ratio(samples, others, Sample::value));
      cells.add(ratio(samples, others, Sample::p99Micros));
    }
    double share = samples.stream().mapToDouble(Sample::generatorShare).max().orElseThrow();
    cells.add(Double.isNaN(share) ? "-" : Math.round(share * 100) + " %");
    return cells;
  }

  private static String ratio(List<Sample> own, List<Sample> others, ToDoubleFunction<Sample> of) {
    return median(
        IntStream.range(0, Math.min(own.size(), others.size()))
            .mapToDouble(i -> of.applyAsDouble(own.get(i)) / of.applyAsDouble(others.get(i))));
  }

  /** Formats the middle value, or the mean of the two middle values. */
  private static String median(DoubleStream values) {
    double[] sorted = values.sorted().toArray();
    int count = sorted.length;
    return figure(count == 0 ? Double.NaN : (sorted[(count - 1) / 2] + sorted[count / 2]) / 2);
  }

  private static String line(List<String> cells) {
    return "| " + String.join(" | ", cells) + " |\n";
  }
}
