// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.tracing;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.tracing.RequestTracer;
import io.cairn.spi.tracing.TracedRequest;
import io.opentelemetry.api.baggage.propagation.W3CBaggagePropagator;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.common.ComponentLoader;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.ContextKey;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import io.opentelemetry.sdk.autoconfigure.spi.internal.DefaultConfigProperties;
import io.opentelemetry.sdk.common.export.GrpcSenderProvider;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends spans to a collector by OTLP, in batches. Span names and attributes match etcd's, so that
 * queries written for etcd work.
 */
@ThreadSafe
public final class OpenTelemetryTracer implements RequestTracer, AutoCloseable {
  static final ContextKey<TracedRequest> REQUEST = ContextKey.named("cairn-request");

  private static final double PER_MILLION = 1e-6;

  /**
   * The time limit for flushing spans, so that an unresponsive collector cannot hold up shutdown.
   */
  private static final long FLUSH_MILLIS_MAX = 500;

  private static final TextMapGetter<Function<String, @Nullable String>> HEADERS =
      new TextMapGetter<>() {
        @Override
        @SuppressWarnings("deprecation") // An application may bring an API that requires it.
        public Iterable<String> keys(Function<String, @Nullable String> headers) {
          return List.of("traceparent", "tracestate", "baggage");
        }

        @Override
        public @Nullable String get(
            @Nullable Function<String, @Nullable String> headers, String name) {
          return headers == null ? null : headers.apply(name);
        }
      };

  /**
   * Makes the SDK send spans through {@link CollectorConnection}, even if other senders are on the
   * class path.
   */
  private static final class Connections implements ComponentLoader {
    @Override
    public <T> Iterable<T> load(Class<T> part) {
      GrpcSenderProvider provider = CollectorConnection::new;
      return part.isInstance(provider) ? List.of(part.cast(provider)) : List.of();
    }
  }

  private final TextMapPropagator propagator =
      TextMapPropagator.composite(
          W3CTraceContextPropagator.getInstance(), W3CBaggagePropagator.getInstance());

  private final SdkTracerProvider provider;
  private final Tracer tracer;
  private final List<String> warnings = new ArrayList<>();

  /**
   * Creates a tracer for the collector that {@code tracing} names. The tracer connects only when it
   * has something to send.
   */
  public OpenTelemetryTracer(TracingOptions tracing) {
    var variables =
        new TracingVariables(
            DefaultConfigProperties.create(Map.of(), new Connections()), warnings::add);
    SpanExporter exporter =
        variables
            .exporter()
            .setEndpoint("http://" + tracing.collector())
            .setComponentLoader(new Connections())
            .build();
    AttributesBuilder server =
        variables.resource().put(AttributeKey.stringKey("service.name"), tracing.service());
    if (!tracing.instance().isEmpty()) {
      server.put(AttributeKey.stringKey("service.instance.id"), tracing.instance());
    }
    Sampler ownRequests =
        tracing.samplesPerMillion() == 0
            ? Sampler.alwaysOff()
            : Sampler.traceIdRatioBased(tracing.samplesPerMillion() * PER_MILLION);
    this.provider =
        SdkTracerProvider.builder()
            .setResource(Resource.getDefault().merge(Resource.create(server.build())))
            .setSampler(Sampler.parentBased(ownRequests))
            .setSpanLimits(variables.limits())
            .addSpanProcessor(variables.batches(exporter))
            .build();
    this.tracer = provider.get("io.cairn");
  }

  /** Describes the variables of OpenTelemetry that are ignored. */
  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  @Override
  public boolean isOn() {
    return true;
  }

  @Override
  public @Nullable TracedRequest begin(String method, Function<String, @Nullable String> headers) {
    return followed(
        method,
        tracer
            .spanBuilder(method)
            .setSpanKind(SpanKind.SERVER)
            .setParent(propagator.extract(Context.root(), headers, HEADERS))
            .setAttribute("rpc.system.name", "grpc")
            .setAttribute("rpc.method", method));
  }

  @Override
  public @Nullable TracedRequest resume(String name, String context) {
    Function<String, @Nullable String> headers =
        header -> header.equals("traceparent") ? context : null;
    return followed(
        name,
        tracer
            .spanBuilder(name)
            .setSpanKind(SpanKind.INTERNAL)
            .setParent(propagator.extract(Context.root(), headers, HEADERS)));
  }

  private @Nullable TracedRequest followed(String name, SpanBuilder builder) {
    Span span = builder.startSpan();
    return span.getSpanContext().isSampled() ? new TracedSpan(tracer, span, name) : null;
  }

  @Override
  public @Nullable TracedRequest current() {
    return Context.current().get(REQUEST);
  }

  /** Flushes the remaining spans, with a short timeout. */
  @Override
  public void close() {
    var _ = provider.shutdown().join(FLUSH_MILLIS_MAX, TimeUnit.MILLISECONDS);
  }
}
