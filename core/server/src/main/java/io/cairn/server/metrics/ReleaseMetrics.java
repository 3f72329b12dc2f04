// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.metrics;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.plugin.PluginRegistry;
import java.util.Locale;

/** Reports which release, distribution and plugins the member runs. */
@ThreadSafe
record ReleaseMetrics(PluginRegistry plugins) implements MetricSource {
  @Override
  public void collect(MetricSink sink) {
    sink.gauge("cairn_release", "1 for the release that this member runs.")
        .add(1, "release", plugins.release());
    sink.gauge("cairn_distribution", "1 for the distribution that this member runs.")
        .add(1, "distribution", plugins.distribution());
    MetricSink.Values running =
        sink.gauge("cairn_plugin", "1 for each plugin that this member runs.");
    for (PluginRegistry.Entry each : plugins.running().stream().distinct().toList()) {
      String kind = each.descriptor().kind().name().toLowerCase(Locale.ROOT);
      running.add(1, "kind", kind, "name", each.descriptor().name(), "version", each.version());
    }
  }
}
