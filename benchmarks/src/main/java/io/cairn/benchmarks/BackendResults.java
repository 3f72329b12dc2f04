// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects benchmark samples for etcd and for each Cairn storage backend, grouped by report row.
 * Each round measures every server once, back to back, so the samples of a round are comparable.
 */
final class BackendResults {
  private final String reference;
  private final @Nullable String etcd;
  private final Map<Row, Map<String, List<Sample>>> rows = new LinkedHashMap<>();

  /**
   * Creates an empty result set. {@code reference} and {@code etcd} name the two servers that act
   * as baselines in the report.
   */
  BackendResults(String reference, @Nullable String etcd) {
    this.reference = reference;
    this.etcd = etcd;
  }

  /** Records one measurement of {@code server} for a report row. */
  void add(String server, Row row, Sample sample) {
    rows.computeIfAbsent(row, _ -> new LinkedHashMap<>())
        .computeIfAbsent(server, _ -> new ArrayList<>())
        .add(sample);
  }

  /**
   * Formats the results as a Markdown table of medians. Ratios are computed within each round
   * before their median is taken.
   */
  String markdown() {
    StringBuilder text = new StringBuilder();
    text.append(
        "\n| row | server | n | figure | to %s |%s CPU us/request | CPU to %s |\n"
            .formatted(reference, etcd == null ? "" : " to " + etcd + " |", reference));
    text.append("|---|---|").repeat("--:|", etcd == null ? 5 : 6).append('\n');
    rows.forEach((row, servers) ->
        servers.forEach((server, samples) -> {
          boolean loaded = samples.stream().noneMatch(sample -> Double.isNaN(sample.cpuMicros()));
          cells(
              text,
              row.name(),
              server,
              Integer.toString(samples.size()),
              Report.figure(median(samples, Sample::value)) + " " + row.kind().unit().label(),
              Stream.concat(Stream.of(reference), Stream.ofNullable(etcd))
                  .map(baseline -> ratio(servers, samples, baseline, Sample::value))
                  .collect(Collectors.joining(" | ")),
              loaded ? Report.figure(median(samples, Sample::cpuMicros)) : "",
              loaded ? ratio(servers, samples, reference, Sample::cpuMicros) : "");
        }));
    return text.toString();
  }

  /** All samples, to be written as JSON. */
  Map<String, Object> json() {
    Map<String, Object> all = new LinkedHashMap<>();
    rows.forEach((row, servers) -> {
      Map<String, Object> figures = new LinkedHashMap<>();
      figures.put("unit", row.kind().unit().label());
      servers.forEach((server, samples) ->
          figures.put(server, samples.stream().map(Results::figures).toList()));
      all.put(row.name(), figures);
    });
    return all;
  }

  private static double median(List<Sample> samples, ToDoubleFunction<Sample> figure) {
    return Results.median(samples.stream().mapToDouble(figure).toArray());
  }

  private static String ratio(
      Map<String, List<Sample>> servers,
      List<Sample> samples,
      String other,
      ToDoubleFunction<Sample> figure) {
    List<Sample> others = servers.getOrDefault(other, List.of());
    double[] ratios = new double[Math.min(samples.size(), others.size())];
    for (int i = 0; i < ratios.length; i++) {
      ratios[i] = figure.applyAsDouble(samples.get(i)) / figure.applyAsDouble(others.get(i));
    }
    return ratios.length == 0 ? "" : Report.figure(Results.median(ratios));
  }

  private static void cells(StringBuilder text, String... cells) {
    text.append("| ").append(String.join(" | ", cells)).append(" |\n");
  }
}
