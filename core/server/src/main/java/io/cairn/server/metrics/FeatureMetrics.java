// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.metrics;

import io.cairn.server.config.FeatureGates.Feature;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import java.util.List;

/** Reports which of etcd's feature gates are enabled. */
@ThreadSafe
record FeatureMetrics(List<Feature> features) implements MetricSource {
  @Override
  public void collect(MetricSink sink) {
    MetricSink.Values enabled =
        sink.gauge(
            "etcd_server_feature_enabled", "1 for each feature gate that is enabled, otherwise 0.");
    for (Feature feature : features) {
      enabled.add(feature.isOn() ? 1 : 0, "name", feature.name(), "stage", feature.stage());
    }
  }
}
