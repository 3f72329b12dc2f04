// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.metrics;

import io.cairn.environment.ThreadLanes;
import io.cairn.server.config.FeatureGates;
import io.cairn.server.config.ServerConfig;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.metrics.MetricRegistry;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.plugin.PluginRegistry;
import io.cairn.spi.storage.StorageEngine;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/** All metrics of one server. */
@ThreadSafe
@Singleton
public final class ServerMetrics implements AutoCloseable {
  private final String member;
  private final MetricRegistry registry;
  private final PluginMetrics foreign;
  private final EngineMetrics engines;

  /** Guarded by this. */
  private final List<OpenTelemetryMetrics> published = new ArrayList<>();

  /** Registers metrics for the process and its lanes. */
  @Inject
  public ServerMetrics(
      ServerConfig config,
      MetricRegistry registry,
      PluginMetrics foreign,
      PluginRegistry plugins,
      ThreadLanes lanes,
      TimeSource time) {
    this.member = config.name();
    this.registry = registry;
    this.foreign = foreign;
    this.engines = new EngineMetrics(time, registry);
    registry.add(new ProcessMetrics());
    registry.add(new RuntimeMetrics());
    registry.add(new ReleaseMetrics(plugins));
    registry.add(new AbsentParts());
    registry.add(new FeatureMetrics(config.get(FeatureGates.ALL)));
    registry.add(new LaneMetrics(lanes));
    registry.add(engines);
  }

  /**
   * Wraps the engine to measure its calls.
   *
   * @param publish registers the engine's own metrics as those of its plugin
   */
  public StorageEngine measured(
      StorageEngine engine, BiConsumer<MetricSource, MetricRegistry> publish) {
    return engines.measured(engine, source -> publish.accept(source, registry));
  }

  /** Registers {@code part} as a metric source, if it publishes metrics. */
  public void add(Object part) {
    registry.add(part);
  }

  /** Ends the start, and publishes to the global OpenTelemetry SDK if one is registered. */
  public void publish() {
    foreign.started();
    if (hasGlobalSdk()) {
      publish(GlobalOpenTelemetry.get());
    }
  }

  private static boolean hasGlobalSdk() {
    try {
      return GlobalOpenTelemetry.isSet();
    } catch (NoSuchMethodError e) {
      // The embedding application has an older OpenTelemetry API, which lacks isSet(). Do not call
      // get() instead: it would install a no-op SDK, and so prevent the application from
      // registering its own SDK.
      return false;
    }
  }

  /**
   * Publishes through {@code telemetry} until {@link #close}. Call this method after all metric
   * sources have been added. A second call with the same instance does nothing, so that values are
   * not counted twice.
   */
  public synchronized void publish(OpenTelemetry telemetry) {
    if (published.stream().noneMatch(each -> each.isFor(telemetry))) {
      published.add(new OpenTelemetryMetrics(telemetry, member, registry));
    }
  }

  /** Stops publishing. */
  @Override
  public synchronized void close() {
    published.forEach(OpenTelemetryMetrics::close);
    published.clear();
  }
}
