// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.spi.metrics.Histogram;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.virtualtime.Scrape;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class PluginMetricsTest {
  private final PluginMetrics patient = new PluginMetrics(Duration.ofMinutes(1));
  private final Scrape sink = new Scrape();

  @Test
  void sourceThatBlocksIsNotCalledAgainUntilItReturns() {
    CompletableFuture<Void> entered = new CompletableFuture<>();
    CompletableFuture<Void> release = new CompletableFuture<>();
    AtomicInteger calls = new AtomicInteger();
    MetricSource source =
        new PluginMetrics(Duration.ofMillis(50))
            .confine(values -> {
              values.counter("mine_total", "").add(calls.incrementAndGet());
              entered.complete(null);
              release.join();
            });

    for (int scrape = 0; scrape < 3; scrape++) {
      assertThatThrownBy(() -> source.collect(sink)).hasMessageContaining("has not returned");
      entered.join();
    }

    assertThat(calls).hasValue(1);
    assertThat(lines()).isEmpty();
    release.complete(null);
  }

  @Test
  void valuesBeforeAFailureAreKept() {
    MetricSource source =
        patient.confine(values -> {
          String[] labels = {"shard", "a"};
          MetricSink.Values gauge = values.gauge("mine", "");
          gauge.add(1, labels);
          labels[1] = "b";
          gauge.add(2, labels);
          values.histogram("mine_seconds", "").add(Histogram.ofSeconds(1.0));
          throw new NoClassDefFoundError("Missing");
        });

    assertThatThrownBy(() -> source.collect(sink)).hasCauseInstanceOf(NoClassDefFoundError.class);

    assertThat(lines())
        .containsExactly("mine[shard, a] 1.0", "mine[shard, b] 2.0", "mine_seconds[] 0.0");
  }

  @Test
  void sourceThatNeverStopsReportingIsCutOff() {
    MetricSource source =
        patient.confine(values -> {
          while (true) {
            values.gauge("mine", "").add(1);
          }
        });

    assertThatThrownBy(() -> source.collect(sink)).hasMessageContaining("more than");

    assertThat(lines()).hasSizeLessThan(PluginMetrics.REPORTS_MAX);
  }

  @Test
  void namesOfTheServerAreWithheldDuringTheStart() {
    MetricSource source =
        patient.confine(values ->
            List.of("etcd_a", "cairn_b", "mine").forEach(name -> values.gauge(name, "").add(1)));

    source.collect(sink);
    patient.started();
    source.collect(sink);

    assertThat(lines())
        .containsExactly("mine[] 1.0", "etcd_a[] 1.0", "cairn_b[] 1.0", "mine[] 1.0");
  }

  private List<String> lines() {
    return sink.samples().stream().map(each -> each.series() + " " + each.value()).toList();
  }
}
