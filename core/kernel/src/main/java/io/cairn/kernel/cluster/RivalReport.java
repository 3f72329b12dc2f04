// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.plugin.HealthCheck;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Tells the operator of a {@linkplain ClusterDescription#isRivalOf rival} that keeps running. */
@ThreadSafe
public final class RivalReport implements HealthCheck {
  private static final String REMEDY =
      "Stop the cluster whose data you do not keep. Until then, both can grant the same lock.";

  private final EventLog log;
  private final CompletableFuture<Void> found = new CompletableFuture<>();

  // Each completed survey replaces this. Probes and metrics read it.
  private volatile List<Problem> problems = List.of();

  RivalReport(EventLog log) {
    this.log = log;
  }

  void update(List<String> urls) {
    List<Problem> before = problems;
    problems =
        urls.stream()
            .map(url -> "A second cluster runs at " + url + ". Each has had its own takeover.")
            .map(what -> new Problem(Severity.WARNING, what, REMEDY))
            .toList();
    if (!before.containsAll(problems)) {
      log.error(
          "a rival cluster is running",
          EventLog.field("urls", urls),
          EventLog.field("remedy", REMEDY));
      found.complete(null);
    }
  }

  /** Completes at the first problem. Until then, /readyz lists the same checks as etcd does. */
  public CompletableFuture<Void> found() {
    return found;
  }

  @Override
  public List<Problem> problems() {
    return problems;
  }

  /** Reports the metric. */
  public void collect(MetricSink sink) {
    sink.gauge("cairn_rival_members", "Running members of a cluster that has split from this one.")
        .add(problems.size());
  }
}
