// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.monitoring;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.metrics.Histogram;
import io.cairn.spi.metrics.MetricSink;
import java.math.BigDecimal;
import java.util.Map;
import java.util.TreeMap;

/**
 * Prometheus' text format, version 0.0.4, as etcd's library writes it: metrics and labels sorted by
 * name, numbers in Go's format.
 *
 * <p>Prometheus' own Java library is not suitable. It appends {@code _total} to counter names, but
 * some of etcd's counters lack this suffix. It also writes {@code 2.0} where scripts expect {@code
 * 2}.
 */
@OnLane("metrics")
final class PrometheusText implements MetricSink {
  static final String CONTENT_TYPE =
      "text/plain; version=0.0.4; charset=utf-8; escaping=underscores";

  /**
   * The smallest exponent that Go prints in plain notation. Go uses scientific notation for smaller
   * exponents, and for exponents of {@link #EXPONENT_MIN} or more.
   */
  private static final int PLAIN_MIN = -4;

  private static final int EXPONENT_MIN = 6;

  /** Maps each metric name to its output lines. */
  private final Map<String, StringBuilder> metrics = new TreeMap<>();

  @Override
  public Values counter(String name, String help) {
    return values(name, help, "counter");
  }

  @Override
  public Values gauge(String name, String help) {
    return values(name, help, "gauge");
  }

  @Override
  public Distributions histogram(String name, String help) {
    StringBuilder lines = metric(name, help, "histogram");
    return (histogram, labels) -> addDistribution(lines, name, histogram, labelText(labels));
  }

  @Override
  public void summary(String name, String help, double sum, long count) {
    StringBuilder lines = metric(name, help, "summary");
    addLine(lines, name, "_sum", "", number(sum));
    addLine(lines, name, "_count", "", number((double) count));
  }

  /** Whether a source has reported the metric. */
  boolean has(String name) {
    return metrics.containsKey(name);
  }

  private Values values(String name, String help, String type) {
    StringBuilder lines = metric(name, help, type);
    return (value, labels) -> addLine(lines, name, "", labelText(labels), number(value));
  }

  private StringBuilder metric(String name, String help, String type) {
    return metrics.computeIfAbsent(
        name,
        _ ->
            new StringBuilder()
                .append("# HELP %s %s\n".formatted(name, escaped(help)))
                .append("# TYPE %s %s\n".formatted(name, type)));
  }

  private static void addDistribution(
      StringBuilder lines, String name, Histogram histogram, String labels) {
    double[] bounds = histogram.bounds();
    long[] counts = histogram.counts();
    String others = labels.isEmpty() ? "" : labels + ",";
    double count = 0;
    for (int i = 0; i < counts.length; i++) {
      count += counts[i];
      String bound = i < bounds.length ? number(bounds[i]) : "+Inf";
      addLine(lines, name, "_bucket", others + "le=\"" + bound + "\"", number(count));
    }
    addLine(lines, name, "_sum", labels, number(histogram.sum()));
    addLine(lines, name, "_count", labels, number(count));
  }

  private static void addLine(
      StringBuilder lines, String name, String suffix, String labels, String value) {
    lines.append(name).append(suffix);
    if (!labels.isEmpty()) {
      lines.append('{').append(labels).append('}');
    }
    lines.append(' ').append(value).append('\n');
  }

  private static String labelText(String[] labels) {
    Map<String, String> sorted = new TreeMap<>();
    for (int i = 0; i < labels.length; i += 2) {
      sorted.put(labels[i], labels[i + 1]);
    }
    StringBuilder text = new StringBuilder();
    sorted.forEach((name, value) ->
        text.append(text.isEmpty() ? "" : ",")
            .append(name)
            .append("=\"")
            .append(escaped(value).replace("\"", "\\\""))
            .append('"'));
    return text.toString();
  }

  private static String escaped(String text) {
    return text.replace("\\", "\\\\").replace("\n", "\\n");
  }

  /**
   * Formats {@code value} as the shortest decimal that represents it, like Go's {@code %g} format.
   */
  static String number(double value) {
    if (value == 0) {
      return "0";
    }
    if (!Double.isFinite(value)) {
      return Double.isNaN(value) ? "NaN" : value > 0 ? "+Inf" : "-Inf";
    }
    BigDecimal decimal = new BigDecimal(Double.toString(value)).stripTrailingZeros();
    int exponent = decimal.precision() - decimal.scale() - 1;
    if (exponent >= PLAIN_MIN && exponent < EXPONENT_MIN) {
      return decimal.toPlainString();
    }
    String digits = decimal.unscaledValue().abs().toString();
    return "%s%s%se%s%02d"
        .formatted(
            value < 0 ? "-" : "",
            digits.charAt(0),
            digits.length() > 1 ? "." + digits.substring(1) : "",
            exponent < 0 ? "-" : "+",
            Math.abs(exponent));
  }

  /** All collected metrics in the text format. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    metrics.values().forEach(text::append);
    return text.toString();
  }
}
