// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.spi.metrics.Histogram;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class PluginMetricsTest {
  private final PluginMetrics patient = new PluginMetrics(Duration.ofMinutes(1));
  private final Lines sink = new Lines(new ArrayList<>());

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
    assertThat(sink.lines()).isEmpty();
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

    assertThat(sink.lines())
        .containsExactly("mine[shard, a] 1.0", "mine[shard, b] 2.0", "mine_seconds[]");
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

    assertThat(sink.lines()).hasSizeLessThan(PluginMetrics.REPORTS_MAX);
  }

  @Test
  void namesOfTheServerAreWithheldDuringTheStart() {
    MetricSource source =
        patient.confine(values ->
            List.of("etcd_a", "cairn_b", "mine").forEach(name -> values.gauge(name, "").add(1)));

    source.collect(sink);
    patient.started();
    source.collect(sink);

    assertThat(sink.lines())
        .containsExactly("mine[] 1.0", "etcd_a[] 1.0", "cairn_b[] 1.0", "mine[] 1.0");
  }

  private record Lines(List<String> lines) implements MetricSink {
    @Override
    public Values counter(String name, String help) {
      return (value, labels) -> lines.add(name + List.of(labels) + " " + value);
    }

    @Override
    public Values gauge(String name, String help) {
      return counter(name, help);
    }

    @Override
    public Distributions histogram(String name, String help) {
      return (_, labels) -> lines.add(name + List.of(labels));
    }
  }
}
