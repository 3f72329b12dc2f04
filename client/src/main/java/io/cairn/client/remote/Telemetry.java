// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.ThreadSafe;
import io.grpc.Metadata;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.api.metrics.DoubleHistogram;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Records a span and a duration for each request. Keys and values are never recorded. */
@ThreadSafe
final class Telemetry {
  private static final String SCOPE = "io.cairn.client";

  private final OpenTelemetry telemetry;
  private final Tracer tracer;
  private final DoubleHistogram durations;

  Telemetry(OpenTelemetry telemetry) {
    this.telemetry = telemetry;
    this.tracer = telemetry.getTracer(SCOPE);
    this.durations =
        telemetry
            .getMeter(SCOPE)
            .histogramBuilder("db.client.operation.duration")
            .setUnit("s")
            .setDescription("The duration of requests, including all attempts.")
            .setExplicitBucketBoundariesAdvice(
                List.of(0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1.0, 5.0, 10.0))
            .build();
  }

  /** Begins a span in the calling thread's context. Returns null if telemetry is off. */
  @Nullable Observation begin(Rpc rpc) {
    return telemetry.equals(OpenTelemetry.noop())
        ? null
        : new Observation(rpc.method().getFullMethodName());
  }

  /** The record of one request. */
  @OnLane("cairn-client-io")
  final class Observation {
    private final long startNanos = System.nanoTime();
    private final AttributesBuilder attributes;
    private final Span span;
    private int attempts;

    private Observation(String method) {
      attributes =
          Attributes.builder().put("db.system.name", "etcd").put("db.operation.name", method);
      span = tracer.spanBuilder(method).setSpanKind(SpanKind.CLIENT).startSpan();
    }

    void attempt(Endpoint endpoint, Metadata headers) {
      attempts++;
      attributes.put("server.address", endpoint.host()).put("server.port", endpoint.port());
      telemetry
          .getPropagators()
          .getTextMapPropagator()
          .inject(
              Context.root().with(span),
              headers,
              (carrier, name, value) ->
                  headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
    }

    void end(@Nullable Failure failure) {
      if (failure != null) {
        attributes.put("error.type", failure.reason().getClass().getSimpleName());
        span.setStatus(StatusCode.ERROR);
      }
      Attributes all = attributes.build();
      durations.record((System.nanoTime() - startNanos) / 1e9, all);
      span.setAllAttributes(all).setAttribute("cairn.attempts", attempts).end();
    }
  }
}
