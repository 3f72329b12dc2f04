// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks;

import io.cairn.benchmarks.Row.Unit;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * The report of a benchmark that compares Cairn with etcd.
 *
 * @param circumstances the conditions of the measurement, in order
 */
record Report(Map<String, String> circumstances, Results results) {
  private static final String TABLE =
      "\n| row | what | n | etcd | Cairn | ratio | p99 ratio | CPU us/request etcd / Cairn"
          + " | CPU ratio | generator |\n|---|---|--:|--:|--:|--:|--:|--:|--:|--:|\n";

  /**
   * Formats the report as Markdown. It has a list of the benchmark conditions and a table of the
   * results.
   */
  String markdown() {
    StringBuilder text = new StringBuilder(heading());
    text.append(TABLE);
    for (Results.Line line : results.lines()) {
      append(text, line);
    }
    return text.toString();
  }

  /** Formats the conditions under which the benchmark ran, as a Markdown list. */
  String heading() {
    StringBuilder text = new StringBuilder();
    circumstances.forEach(
        (name, value) -> text.append("- ").append(name).append(": ").append(value).append('\n'));

    return text.toString();
  }

  private static void append(StringBuilder text, Results.Line line) {
    Unit unit = line.row().kind().unit();
    boolean loaded = !Double.isNaN(line.etcdCpuMicros());
    cells(
        text,
        line.row().name(),
        line.row().kind().meaning(),
        Integer.toString(line.samples()),
        figure(line.etcd()) + " " + unit.label(),
        figure(line.cairn()) + " " + unit.label(),
        figure(line.ratio()),
        loaded ? figure(line.p99Ratio()) : "",
        loaded ? figure(line.etcdCpuMicros()) + " / " + figure(line.cairnCpuMicros()) : "",
        loaded ? figure(line.cpuRatio()) : "",
        loaded ? Math.round(line.generatorShareMax() * 100) + " %" : "");
  }

  /** The whole report, to be written as JSON. */
  Map<String, Object> json() {
    Map<String, Object> lines = new LinkedHashMap<>();
    for (Results.Line line : results.lines()) {
      Map<String, Object> figures = new LinkedHashMap<>();
      figures.put("unit", line.row().kind().unit().label());
      figures.put("samples", line.samples());
      figures.put("etcd", line.etcd());
      figures.put("cairn", line.cairn());
      figures.put("ratio", line.ratio());
      if (!Double.isNaN(line.etcdCpuMicros())) {
        figures.put("p99Ratio", line.p99Ratio());
        figures.put("etcdCpuMicrosPerRequest", line.etcdCpuMicros());
        figures.put("cairnCpuMicrosPerRequest", line.cairnCpuMicros());
        figures.put("cpuRatio", line.cpuRatio());
        figures.put("generatorCpuShareMax", line.generatorShareMax());
      }
      lines.put(line.row().name(), figures);
    }
    Map<String, Object> all = new LinkedHashMap<>();
    all.put("circumstances", circumstances);
    all.put("rows", lines);
    all.put("samples", results.samples());
    return all;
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

  private static void cells(StringBuilder text, String... cells) {
    text.append("| ").append(String.join(" | ", cells)).append(" |\n");
  }
}
