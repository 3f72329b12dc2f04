// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.metrics;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;

/** Reports which release the member runs. */
@ThreadSafe
record ReleaseMetrics(String name) implements MetricSource {
  @Override
  public void collect(MetricSink sink) {
    sink.gauge("cairn_release", "1 for the release that this member runs.").add(1, "release", name);
  }
}
