// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks;

import io.cairn.benchmarks.Results.Line;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * Draws the latency of writes against the offered Kubernetes-shaped load, as SVG. The latency's
 * scale is logarithmic.
 */
final class LatencyChart {
  private static final int LEFT = 80;
  private static final int RIGHT = 560;
  private static final int TOP = 40;
  private static final int BOTTOM = 280;

  private final StringBuilder svg = new StringBuilder();
  private final List<Line> points;
  private final int lowestPower;
  private final int highestPower;

  private LatencyChart(List<Line> points) {
    this.points = points;
    double lowest =
        points.stream().mapToDouble(p -> Math.min(p.etcd(), p.cairn())).min().orElseThrow();
    double highest =
        points.stream().mapToDouble(p -> Math.max(p.etcd(), p.cairn())).max().orElseThrow();
    lowestPower = (int) Math.floor(Math.log10(lowest));
    highestPower = (int) Math.floor(Math.log10(highest)) + 1;
  }

  /** Draws the rows with a fixed rate, of which there must be at least one. */
  static String of(Results results) {
    return new LatencyChart(
            results.lines().stream()
                .filter(line -> line.row().kind() == Row.Kind.KUBEWRITE && line.row().size() > 0)
                .sorted(Comparator.comparingInt(line -> line.row().size()))
                .toList())
        .draw();
  }

  private String draw() {
    add(
        "<svg xmlns='http://www.w3.org/2000/svg' width='640' height='330' font-family='sans-serif'"
            + " font-size='13'>");
    add("<rect width='640' height='330' fill='white'/>");
    text(LEFT, TOP - 18, "start", "99th percentile of a write, from the time at which it was due");
    text((LEFT + RIGHT) / 2, BOTTOM + 40, "middle", "offered writes per second");
    for (int power = lowestPower; power <= highestPower; power++) {
      long y = y(Math.pow(10, power));
      add("<path d='M%s %sH%s' stroke='#ddd'/>".formatted(LEFT, y, RIGHT));
      text(LEFT - 8, y + 4, "end", BigDecimal.ONE.scaleByPowerOfTen(power).toPlainString() + " ms");
    }
    points.forEach(point -> text(x(point), BOTTOM + 18, "middle", "" + point.row().size()));
    series("etcd", "#888", Line::etcd);
    series("Cairn", "#0a62c9", Line::cairn);
    add("</svg>");
    return svg.toString();
  }

  private void series(String name, String color, ToDoubleFunction<Line> millis) {
    StringBuilder path = new StringBuilder();
    for (Line point : points) {
      long y = y(millis.applyAsDouble(point));
      path.append(' ').append(x(point)).append(',').append(y);
      add("<circle cx='%s' cy='%s' r='4' fill='%s'/>".formatted(x(point), y, color));
    }
    add(
        "<polyline points='%s' fill='none' stroke='%s' stroke-width='2'/>"
            .formatted(path.substring(1), color));
    text(RIGHT + 12, y(millis.applyAsDouble(points.getLast())) + 4, "start", name);
  }

  private long x(Line point) {
    return LEFT + (long) (RIGHT - LEFT) * point.row().size() / points.getLast().row().size();
  }

  private long y(double millis) {
    return BOTTOM
        - Math.round(
            (BOTTOM - TOP) * (Math.log10(millis) - lowestPower) / (highestPower - lowestPower));
  }

  private void text(long x, long y, String anchor, String content) {
    add("<text x='%s' y='%s' text-anchor='%s'>%s</text>".formatted(x, y, anchor, content));
  }

  private void add(String element) {
    svg.append(element).append('\n');
  }
}
