// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.cairn.distribution.EmbeddedServer;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.metrics.SdkMeterProvider;
import io.opentelemetry.sdk.metrics.data.MetricData;
import io.opentelemetry.sdk.testing.exporter.InMemoryMetricReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An embedded server publishes its metrics to the host program's OpenTelemetry SDK. */
@Tag("slow")
final class OpenTelemetryTest {
  @TempDir Path folder;

  @Test
  void embeddedServerPublishesToTheSdkOfTheProgramUntilItIsClosed() throws Exception {
    InMemoryMetricReader reader = InMemoryMetricReader.create();
    try (OpenTelemetrySdk sdk = sdk(reader)) {
      try (EmbeddedServer server = start("alone")) {
        server.publishMetrics(sdk);
        for (int i = 0; i < 3; i++) {
          put(server);
        }

        Map<String, MetricData> metrics = collect(reader);

        assertThat(metric(metrics, "etcd_server_has_leader").getDoubleGaugeData().getPoints())
            .singleElement()
            .returns(1.0, point -> point.getValue());
        assertThat(metric(metrics, "etcd_mvcc_put_total").getDoubleSumData())
            .returns(true, sum -> sum.isMonotonic())
            .satisfies(sum ->
                assertThat(sum.getPoints())
                    .singleElement()
                    .returns(3.0, point -> point.getValue()));
        assertThat(
                metric(metrics, "etcd_disk_wal_fsync_duration_seconds")
                    .getHistogramData()
                    .getPoints())
            .singleElement()
            .satisfies(point -> assertThat(point.getCount()).isPositive());
      }

      assertThat(collect(reader)).doesNotContainKey("etcd_server_has_leader");
    }
  }

  @Test
  void serversWithSharedSdkAreDistinguished() throws Exception {
    InMemoryMetricReader reader = InMemoryMetricReader.create();
    try (OpenTelemetrySdk sdk = sdk(reader);
        EmbeddedServer one = start("one");
        EmbeddedServer two = start("two")) {
      one.publishMetrics(sdk);
      two.publishMetrics(sdk);
      put(two);

      assertThat(metric(collect(reader), "etcd_mvcc_put_total").getDoubleSumData().getPoints())
          .extracting(point -> point.getAttributes().toString(), point -> point.getValue())
          .containsExactlyInAnyOrder(
              tuple("{cairn.member=\"one\"}", 0.0), tuple("{cairn.member=\"two\"}", 1.0));
    }
  }

  /**
   * A program may register a second SDK alongside the global one, or register the same SDK twice.
   */
  @Test
  void everySdkGetsEachValueOnce() throws Exception {
    InMemoryMetricReader first = InMemoryMetricReader.create();
    InMemoryMetricReader second = InMemoryMetricReader.create();
    try (OpenTelemetrySdk one = sdk(first);
        OpenTelemetrySdk other = sdk(second);
        EmbeddedServer server = start("alone")) {
      server.publishMetrics(one);
      server.publishMetrics(other);
      server.publishMetrics(one);
      RangeRequest request = RangeRequest.of(KeyRange.single(Bytes.utf8("key")));
      var _ = server.store().kv().range(Caller.LOCAL, request).toCompletableFuture().join();

      for (InMemoryMetricReader reader : List.of(first, second)) {
        assertThat(
                metric(collect(reader), "etcd_server_range_duration_seconds")
                    .getHistogramData()
                    .getPoints())
            .singleElement()
            .returns(1L, point -> point.getCount());
      }
    }
  }

  private static OpenTelemetrySdk sdk(InMemoryMetricReader reader) {
    return OpenTelemetrySdk.builder()
        .setMeterProvider(SdkMeterProvider.builder().registerMetricReader(reader).build())
        .build();
  }

  private EmbeddedServer start(String name) throws Exception {
    return EmbeddedServer.start(
        "--name=" + name,
        "--data-dir=" + folder.resolve(name),
        "--backend=memory",
        "--log-level=error");
  }

  private static Map<String, MetricData> collect(InMemoryMetricReader reader) {
    return reader.collectAllMetrics().stream()
        .collect(Collectors.toMap(MetricData::getName, Function.identity()));
  }

  private static MetricData metric(Map<String, MetricData> metrics, String name) {
    return Objects.requireNonNull(metrics.get(name), name);
  }

  private static void put(EmbeddedServer server) {
    PutRequest request = PutRequest.of(Bytes.utf8("key"), Bytes.utf8("value"));
    var _ = server.store().kv().put(Caller.LOCAL, request).toCompletableFuture().join();
  }
}
