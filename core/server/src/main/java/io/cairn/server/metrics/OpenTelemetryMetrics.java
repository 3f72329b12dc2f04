// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.metrics;

import io.cairn.spi.metrics.Histogram;
import io.cairn.spi.metrics.MetricRegistry;
import io.cairn.spi.metrics.MetricSink;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.api.metrics.BatchCallback;
import io.opentelemetry.api.metrics.DoubleHistogram;
import io.opentelemetry.api.metrics.Meter;
import io.opentelemetry.api.metrics.MeterProvider;
import io.opentelemetry.api.metrics.ObservableDoubleMeasurement;
import io.opentelemetry.api.metrics.ObservableMeasurement;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Publishes the metrics of a server through OpenTelemetry's API, under the same names.
 *
 * <p>Counters and gauges are read when the SDK collects. The API has no asynchronous histograms, so
 * each new observation is also recorded directly in an OpenTelemetry histogram.
 *
 * <p>Several servers may publish to one SDK, so every value carries the name of its member.
 */
final class OpenTelemetryMetrics implements MetricSink, AutoCloseable {
  private static final AttributeKey<String> MEMBER = AttributeKey.stringKey("cairn.member");

  private final MeterProvider provider;
  private final Meter meter;
  private final String member;
  private final Map<String, ObservableDoubleMeasurement> observed = new LinkedHashMap<>();
  private final Map<String, DoubleHistogram> histograms = new LinkedHashMap<>();
  private final Set<Histogram> forwarded = Collections.newSetFromMap(new IdentityHashMap<>());
  private final BatchCallback callback;

  /**
   * Whether the SDK is currently collecting metrics. It accepts values only during a collection.
   */
  private boolean collecting;

  OpenTelemetryMetrics(OpenTelemetry telemetry, String member, MetricRegistry registry) {
    this.member = member;
    this.provider = telemetry.getMeterProvider();
    this.meter = telemetry.getMeter("io.cairn");
    collect(registry); // Registers the names, which must be known before the SDK collects.
    ObservableMeasurement[] all = observed.values().toArray(ObservableMeasurement[]::new);
    this.callback =
        meter.batchCallback(
            () -> {
              collecting = true;
              collect(registry);
            },
            all[0],
            Arrays.copyOfRange(all, 1, all.length));
  }

  /**
   * Whether these metrics are published to {@code telemetry}, directly or through the global
   * instance.
   */
  @SuppressWarnings("ReferenceEquality") // GlobalOpenTelemetry wraps the application's instance.
  boolean isFor(OpenTelemetry telemetry) {
    return provider == telemetry.getMeterProvider();
  }

  private synchronized void collect(MetricRegistry registry) {
    // If a metric source throws, its values are simply missing. The exception is ignored here,
    // because the server's metrics endpoint logs it.
    registry.collect(this, (_, _) -> {});
  }

  @Override
  public Values counter(String name, String help) {
    return values(
        observed.computeIfAbsent(
            name,
            _ -> meter.counterBuilder(name).ofDoubles().setDescription(help).buildObserver()));
  }

  @Override
  public Values gauge(String name, String help) {
    return values(
        observed.computeIfAbsent(
            name, _ -> meter.gaugeBuilder(name).setDescription(help).buildObserver()));
  }

  private Values values(ObservableDoubleMeasurement measurement) {
    return (value, labels) -> {
      if (collecting) {
        measurement.record(value, attributes(labels));
      }
    };
  }

  @Override
  public Distributions histogram(String name, String help) {
    return (histogram, labels) -> {
      if (forwarded.add(histogram)) {
        DoubleHistogram target =
            histograms.computeIfAbsent(
                name,
                _ ->
                    meter
                        .histogramBuilder(name)
                        .setDescription(help)
                        .setExplicitBucketBoundariesAdvice(
                            Arrays.stream(histogram.bounds()).boxed().toList())
                        .build());
        Attributes attributes = attributes(labels);
        histogram.forward(value -> target.record(value, attributes));
      }
    };
  }

  private Attributes attributes(String[] labels) {
    AttributesBuilder attributes = Attributes.builder().put(MEMBER, member);
    for (int i = 0; i < labels.length; i += 2) {
      attributes.put(labels[i], labels[i + 1]);
    }
    return attributes.build();
  }

  @Override
  public void close() {
    callback.close();
  }
}
