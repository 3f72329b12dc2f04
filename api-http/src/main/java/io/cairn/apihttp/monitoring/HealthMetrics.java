// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.monitoring;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts the results of health checks, for all addresses together. */
@ThreadSafe
final class HealthMetrics implements MetricSource {
  private final LongAdder healthy = new LongAdder();
  private final LongAdder unhealthy = new LongAdder();

  /**
   * The counters of each check, keyed by probe and check name, such as {@code
   * readyz/linearizable_read}.
   */
  private final Map<String, Check> checks = new ConcurrentSkipListMap<>();

  private static final class Check {
    private final String type;
    private final String name;
    private final LongAdder passed = new LongAdder();
    private final LongAdder failed = new LongAdder();

    // The latest result. Any event loop writes it, and the metrics lane reads it.
    private volatile boolean passes;

    Check(String type, String name) {
      this.type = type;
      this.name = name;
    }
  }

  /** Counts a response of {@code /health}. */
  void countResponse(boolean isHealthy) {
    (isHealthy ? healthy : unhealthy).increment();
  }

  /** Records the result of the check {@code name}, which ran for the probe at {@code path}. */
  void checked(String path, String name, boolean passes) {
    String type = path.startsWith("/livez") ? "livez" : "readyz";
    Check check = checks.computeIfAbsent(type + "/" + name, _ -> new Check(type, name));
    check.passes = passes;
    (passes ? check.passed : check.failed).increment();
  }

  @Override
  public void collect(MetricSink sink) {
    sink.counter("etcd_server_health_success", "Requests to /health that succeeded.")
        .add(healthy.sum());
    sink.counter("etcd_server_health_failures", "Requests to /health that failed.")
        .add(unhealthy.sum());
    MetricSink.Values latest =
        sink.gauge(
            "etcd_server_healthcheck",
            "The last result of each health check: 1 for success, otherwise 0.");
    MetricSink.Values all =
        sink.counter("etcd_server_healthchecks_total", "Health checks run, by name and result.");
    for (Check check : checks.values()) {
      latest.add(check.passes ? 1 : 0, "type", check.type, "name", check.name);
      all.add(check.passed.sum(), "type", check.type, "name", check.name, "status", "success");
      all.add(check.failed.sum(), "type", check.type, "name", check.name, "status", "error");
    }
  }
}
