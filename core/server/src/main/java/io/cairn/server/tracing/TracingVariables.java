// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.tracing;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.exporter.otlp.trace.OtlpGrpcSpanExporter;
import io.opentelemetry.exporter.otlp.trace.OtlpGrpcSpanExporterBuilder;
import io.opentelemetry.sdk.autoconfigure.spi.ConfigProperties;
import io.opentelemetry.sdk.autoconfigure.spi.ConfigurationException;
import io.opentelemetry.sdk.trace.SpanLimits;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.net.URLDecoder;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Applies the {@code OTEL_*} variables. As in etcd, they cannot override the server's options, and
 * an invalid one does not prevent the start. The SDK's autoconfiguration would do both.
 */
record TracingVariables(ConfigProperties values, Consumer<String> warnings) {
  OtlpGrpcSpanExporterBuilder exporter() {
    var builder = OtlpGrpcSpanExporter.builder();
    apply(ofExporter("timeout"), values::getDuration, builder::setTimeout);
    if (isSet(ofExporter("certificate")) || isSet(ofExporter("client.certificate"))) {
      warnings.accept(
          "traces are sent without TLS, so OpenTelemetry's certificates and headers are ignored;"
              + " send them through a local collector");
    } else {
      apply(
          ofExporter("headers"),
          this::pairs,
          headers -> {
            // gRPC would reject an invalid name only when spans are sent.
            headers.keySet().forEach(CollectorConnection::header);
            headers.forEach(builder::addHeader);
          });
    }
    return builder;
  }

  AttributesBuilder resource() {
    AttributesBuilder builder = Attributes.builder();
    apply("otel.resource.attributes", this::pairs, pairs -> pairs.forEach(builder::put));
    return builder;
  }

  BatchSpanProcessor batches(SpanExporter exporter) {
    var builder = BatchSpanProcessor.builder(exporter).setScheduleDelay(Duration.ofSeconds(1));
    apply("otel.bsp.schedule.delay", values::getDuration, builder::setScheduleDelay);
    apply("otel.bsp.export.timeout", values::getDuration, builder::setExporterTimeout);
    apply("otel.bsp.max.queue.size", values::getInt, builder::setMaxQueueSize);
    apply("otel.bsp.max.export.batch.size", values::getInt, builder::setMaxExportBatchSize);
    return builder.build();
  }

  SpanLimits limits() {
    var builder = SpanLimits.builder();
    for (String prefix : List.of("otel.attribute", "otel.span.attribute")) {
      apply(prefix + ".value.length.limit", values::getInt, builder::setMaxAttributeValueLength);
      apply(prefix + ".count.limit", values::getInt, builder::setMaxNumberOfAttributes);
    }
    apply("otel.span.event.count.limit", values::getInt, builder::setMaxNumberOfEvents);
    return builder.build();
  }

  private String ofExporter(String name) {
    String specific = "otel.exporter.otlp.traces." + name;
    return isSet(specific) ? specific : "otel.exporter.otlp." + name;
  }

  private boolean isSet(String name) {
    return !values.getString(name, "").isEmpty();
  }

  /** A plus sign stands for itself, as in a token in Base64. */
  private Map<String, String> pairs(String name) {
    Map<String, String> pairs = new LinkedHashMap<>(values.getMap(name));
    pairs.replaceAll((_, value) -> URLDecoder.decode(value.replace("+", "%2B"), UTF_8));
    return pairs;
  }

  private <T> void apply(String name, Function<String, @Nullable T> parser, Consumer<T> setter) {
    try {
      Optional.ofNullable(parser.apply(name)).ifPresent(setter);
    } catch (ConfigurationException | IllegalArgumentException e) {
      // The exception's message may hold a token.
      warnings.accept(
          "ignoring the invalid variable %s; correct or remove it"
              .formatted(name.toUpperCase(Locale.ROOT).replace('.', '_')));
    }
  }
}
