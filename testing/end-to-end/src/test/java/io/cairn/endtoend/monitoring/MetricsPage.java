// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.monitoring;

import io.cairn.distribution.EmbeddedServer;
import io.cairn.endtoend.Http;
import java.net.URI;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * One scrape of {@code /metrics}.
 *
 * @param text the response body
 * @param types the type of each metric
 * @param values the value of each series, keyed by its name and labels as printed
 */
public record MetricsPage(String text, Map<String, String> types, Map<String, Double> values) {

  static MetricsPage of(EmbeddedServer server) throws Exception {
    return at(server.clientUrl());
  }

  /** Scrapes the server at {@code address}. */
  public static MetricsPage at(URI address) throws Exception {
    return parse(Http.get(address.resolve("/metrics").toString()).body());
  }

  private static MetricsPage parse(String text) {
    Map<String, String> types = new TreeMap<>();
    Map<String, Double> values = new TreeMap<>();
    text.lines()
        .forEach(line -> {
          int end = line.lastIndexOf(' ');
          if (line.startsWith("# TYPE ")) {
            types.put(line.substring("# TYPE ".length(), end), line.substring(end + 1));
          } else if (!line.startsWith("#")) {
            String value = line.substring(end + 1).replace("Inf", "Infinity");
            values.put(line.substring(0, end), Double.valueOf(value));
          }
        });
    return new MetricsPage(text, types, values);
  }

  /**
   * Sums all series with this name and these labels. Each label has the form {@code name="value"}.
   */
  public double sum(String name, String... labels) {
    return values.entrySet().stream()
        .filter(series -> series.getKey().split("[{]", 2)[0].equals(name))
        .filter(series -> Stream.of(labels).allMatch(series.getKey()::contains))
        .mapToDouble(Map.Entry::getValue)
        .sum();
  }

  /** Returns whether a metric or a histogram series has this name. */
  public boolean has(String name) {
    return types.containsKey(name)
        || "histogram".equals(types.get(name.replaceFirst("_(bucket|sum|count)$", "")));
  }
}
