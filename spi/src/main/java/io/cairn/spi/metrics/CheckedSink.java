// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.metrics;

import io.cairn.spi.environment.OnLane;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Passes the valid metrics of one collection on, and drops the others (M2). Prometheus rejects a
 * whole scrape for one line that it cannot parse.
 */
@OnLane("metrics")
final class CheckedSink implements MetricSink {
  private static final Values NO_VALUES = (value, labels) -> {};
  private static final String HISTOGRAM = "histogram";

  /** What all sources have reported under one name. */
  record Family(String type, Set<Map<String, String>> series) {}

  private final MetricSink sink;
  private final Map<String, Family> families;
  private final Consumer<String> dropped;

  /**
   * Creates the sink for one source.
   *
   * @param families shared by all sources of the collection
   * @param dropped is told why a metric is invalid
   */
  CheckedSink(MetricSink sink, Map<String, Family> families, Consumer<String> dropped) {
    this.sink = sink;
    this.families = families;
    this.dropped = dropped;
  }

  @Override
  public Values counter(String name, String help) {
    return declare(name, "counter") ? checked(name, sink.counter(name, help)) : NO_VALUES;
  }

  @Override
  public Values gauge(String name, String help) {
    return declare(name, "gauge") ? checked(name, sink.gauge(name, help)) : NO_VALUES;
  }

  @Override
  public Distributions histogram(String name, String help) {
    if (!declare(name, HISTOGRAM)) {
      return (histogram, labels) -> {};
    }
    Distributions distributions = sink.histogram(name, help);
    return (histogram, labels) -> {
      if (admit(name, labels)) {
        distributions.add(histogram, labels);
      }
    };
  }

  @Override
  public void summary(String name, String help, double sum, long count) {
    if (declare(name, "summary") && admit(name)) {
      sink.summary(name, help, sum, count);
    }
  }

  private Values checked(String name, Values values) {
    return (value, labels) -> {
      if (admit(name, labels)) {
        values.add(value, labels);
      }
    };
  }

  private boolean declare(String name, String type) {
    // Prometheus allows colons in the names of metrics, but not in those of labels.
    if (!isName(name.replace(':', '_'))) {
      return drop(name, "has an invalid name; use letters, digits and underscores, no digit first");
    }
    String first = families.computeIfAbsent(name, any -> new Family(type, new HashSet<>())).type;
    return first.equals(type) || drop(name, "already exists as a " + first + "; rename it");
  }

  private boolean admit(String name, String... labels) {
    if (labels.length % 2 != 0) {
      return drop(name, "has a label without a value; give names and values in turn");
    }
    Family family = Objects.requireNonNull(families.get(name));
    Map<String, String> series = new HashMap<>();
    for (int i = 0; i < labels.length; i += 2) {
      String label = labels[i];
      if (!isName(label)) {
        return drop(
            name, "has the invalid label '" + label + "'; use letters, digits and underscores");
      }
      if (label.startsWith("__") || (label.equals("le") && family.type.equals(HISTOGRAM))) {
        return drop(name, "has the label '" + label + "', which Prometheus reserves; rename it");
      }
      if (series.put(label, labels[i + 1]) != null) {
        return drop(name, "has the label '" + label + "' twice");
      }
    }
    return family.series.add(series)
        || drop(name, "already has a value with the same labels; rename it, or add a label");
  }

  private boolean drop(String name, String why) {
    dropped.accept("the metric '" + name + "' " + why);
    return false;
  }

  private static boolean isName(String name) {
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      boolean isLetter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
      if (!isLetter && (i == 0 || c < '0' || c > '9')) {
        return false;
      }
    }
    return !name.isEmpty();
  }
}
