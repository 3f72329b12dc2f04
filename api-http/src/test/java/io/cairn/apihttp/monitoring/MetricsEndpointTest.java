// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.apihttp.EmbeddedConnection;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.metrics.MetricRegistry;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.virtualtime.VirtualLog;
import io.cairn.virtualtime.VirtualTime;
import io.cairn.virtualtime.WrappedLanes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MetricsEndpointTest {
  private static final String SCRAPE = "GET /metrics HTTP/1.1\r\nHost: a\r\n\r\n";

  private final MetricRegistry registry = new MetricRegistry();
  private final List<Runnable> collections = new ArrayList<>();
  private final Scheduler heldLanes = new WrappedLanes(new VirtualTime(), _ -> collections::add);
  private final MetricsEndpoint metrics =
      new MetricsEndpoint(registry, heldLanes, VirtualLog.SILENT);

  private EmbeddedConnection scrapeWhileStarting() {
    EmbeddedConnection connection =
        new EmbeddedConnection((request, response) -> metrics.begin(request, response, true));
    connection.send(SCRAPE);
    return connection;
  }

  private String page() {
    try (EmbeddedConnection connection = scrapeWhileStarting()) {
      collections.removeFirst().run();
      return connection.received();
    }
  }

  @Test
  void memberHasNoLeaderUntilItsKernelSaysOtherwise() {
    assertThat(page()).contains("\netcd_server_has_leader 0\n");

    registry.add((MetricSource) sink -> sink.gauge("etcd_server_has_leader", "").add(1));

    assertThat(page()).contains("_has_leader 1\n").doesNotContain("_has_leader 0");
  }

  @Test
  void scrapesOfClientsThatHaveGoneCannotPileUp() {
    for (int i = 0; i < MetricsEndpoint.SCRAPES_MAX; i++) {
      scrapeWhileStarting().close();
    }
    try (EmbeddedConnection refused = scrapeWhileStarting()) {
      assertThat(refused.received()).startsWith("HTTP/1.1 429 ");
    }

    collections.forEach(Runnable::run);
    collections.clear();

    assertThat(page()).startsWith("HTTP/1.1 200 ");
  }
}
