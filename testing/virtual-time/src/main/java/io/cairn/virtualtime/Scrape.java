// SPDX-License-Identifier: Apache-2.0
package io.cairn.virtualtime;

import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** The metrics that sources have reported to a test. Not thread-safe. */
public final class Scrape implements MetricSink {
  /** One value of a counter or gauge, or the number of a histogram's observations. */
  public record Sample(String type, String name, List<String> labels, double value) {
    /** Returns the name and the labels, as in {@code requests[method, Put]}. */
    public String series() {
      return name + labels;
    }
  }

  private final List<Sample> samples = new ArrayList<>();

  /** Collects the metrics of {@code source}. */
  public static Scrape of(MetricSource source) {
    Scrape scrape = new Scrape();
    source.collect(scrape);
    return scrape;
  }

  /** The samples, in the order in which they were reported. */
  public List<Sample> samples() {
    return List.copyOf(samples);
  }

  /** The value of each {@linkplain Sample#series series}. */
  public Map<String, Double> values() {
    Map<String, Double> values = new TreeMap<>();
    samples.forEach(sample -> values.put(sample.series(), sample.value));
    return values;
  }

  /** Returns the sum of a metric's values. */
  public double sum(String name) {
    return samples.stream().filter(each -> each.name.equals(name)).mapToDouble(Sample::value).sum();
  }

  @Override
  public Values counter(String name, String help) {
    return record("counter", name);
  }

  @Override
  public Values gauge(String name, String help) {
    return record("gauge", name);
  }

  @Override
  public Distributions histogram(String name, String help) {
    return (histogram, labels) ->
        record("histogram", name).add(LongStream.of(histogram.counts()).sum(), labels);
  }

  private Values record(String type, String name) {
    return (value, labels) -> samples.add(new Sample(type, name, List.of(labels), value));
  }
}
