// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.monitoring;

import static io.cairn.spi.environment.EventLog.field;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.apihttp.exchange.ApiError;
import io.cairn.apihttp.exchange.Exchange;
import io.cairn.apihttp.exchange.HttpResponder;
import io.cairn.internal.LazyLane;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.MetricRegistry;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/**
 * Serves {@code /metrics}. Reading an engine's metrics may block, so the values are collected on a
 * separate lane.
 */
@ThreadSafe
public final class MetricsEndpoint implements MetricSource {
  private static final HttpHeaders GZIP =
      new DefaultHttpHeaders().set(HttpHeaderNames.CONTENT_ENCODING, HttpHeaderValues.GZIP);

  private static final String HAS_LEADER = "etcd_server_has_leader";

  /**
   * The maximum number of concurrent scrapes. Each scrape holds its response in memory, even after
   * its client has disconnected.
   */
  static final int SCRAPES_MAX = 64;

  private final MetricRegistry registry;
  private final LazyLane lane;
  private final EventLog log;
  private final HealthMetrics health = new HealthMetrics();
  private final LongAdder responded = new LongAdder();
  private final Semaphore scrapes = new Semaphore(SCRAPES_MAX);

  public MetricsEndpoint(MetricRegistry registry, Scheduler scheduler, EventLog log) {
    this.registry = registry;
    this.lane = new LazyLane(scheduler, "metrics");
    this.log = log;
    registry.add(health);
    registry.add(this);
  }

  /** The counters of health checks. */
  public HealthMetrics health() {
    return health;
  }

  @Override
  public void collect(MetricSink sink) {
    sink.counter("promhttp_metric_handler_requests_total", "Scrapes, by HTTP status code.")
        .add(responded.sum(), "code", "200");
    sink.gauge("promhttp_metric_handler_requests_in_flight", "Scrapes in flight.")
        .add(SCRAPES_MAX - scrapes.availablePermits());
  }

  /**
   * Serves one scrape.
   *
   * @param isStarting whether the member is still starting and cannot serve clients
   */
  public Exchange begin(HttpRequest request, HttpResponder response, boolean isStarting) {
    boolean gzip =
        request
            .headers()
            .containsValue(HttpHeaderNames.ACCEPT_ENCODING, HttpHeaderValues.GZIP, true);
    if (!scrapes.tryAcquire()) {
      throw new ApiError.Failure(ApiError.TOO_MANY_REQUESTS);
    }
    HttpHeaders more = gzip ? GZIP : EmptyHttpHeaders.INSTANCE;
    response.when(
        CompletableFuture.supplyAsync(() -> page(isStarting, gzip), lane::execute)
            .whenComplete((_, _) -> scrapes.release()),
        body -> response.send(HttpResponseStatus.OK, PrometheusText.CONTENT_TYPE, body, more));
    return Exchange.IGNORES_BODY;
  }

  private byte[] page(boolean isStarting, boolean gzip) {
    byte[] text = collect(isStarting).getBytes(UTF_8);
    responded.increment();
    return gzip ? compressed(text) : text;
  }

  private String collect(boolean isStarting) {
    PrometheusText text = new PrometheusText();
    registry.collect(
        text,
        (source, failure) ->
            log.warn(
                "cannot collect the metrics of a server component",
                field("part", source.getClass().getName()),
                field("error", failure.toString())));
    // The kernel publishes this metric only after recovery, so report 0 until then. The "no leader"
    // alert needs the metric during startup too.
    if (isStarting && !text.has(HAS_LEADER)) {
      text.gauge(HAS_LEADER, "1 if this member knows a leader, otherwise 0.").add(0);
    }
    return text.toString();
  }

  private static byte[] compressed(byte[] text) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length / 8);
    try (GZIPOutputStream out = new FastGzip(bytes)) {
      out.write(text);
    } catch (IOException e) {
      throw new UncheckedIOException(e); // Writing to memory does not fail.
    }
    return bytes.toByteArray();
  }

  /** The default level would take longer than collecting the metrics. */
  private static final class FastGzip extends GZIPOutputStream {
    FastGzip(ByteArrayOutputStream bytes) throws IOException {
      super(bytes, 32 << 10);
      def.setLevel(Deflater.BEST_SPEED);
    }
  }
}
