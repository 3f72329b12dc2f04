// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.tracing;

import io.cairn.server.option.Flag;
import io.cairn.server.option.OptionSection;
import io.cairn.server.option.Setting;
import io.cairn.spi.plugin.Settings;
import java.util.Optional;

/**
 * The tracing settings.
 *
 * @param collector host and port of a collector that accepts OTLP over gRPC in plain text
 * @param service the service name in traces
 * @param instance the instance id of this member; may be empty
 * @param samplesPerMillion the sampling rate. It applies only if the client has not decided whether
 *     to trace the request
 */
public record TracingOptions(
    String collector, String service, String instance, int samplesPerMillion) {
  public static final OptionSection SECTION = new OptionSection("Tracing");

  private static final Flag<Boolean> ENABLE =
      SECTION.bool("enable-distributed-tracing", false, "Send traces of requests.");
  private static final Flag<String> ADDRESS =
      SECTION.text("distributed-tracing-address", "localhost:4317", "Address of the collector.");
  private static final Flag<String> SERVICE =
      SECTION.text("distributed-tracing-service-name", "etcd", "Name of the service.");
  private static final Flag<String> INSTANCE =
      SECTION.text("distributed-tracing-instance-id", "", "Instance ID of this member.");
  private static final Flag<Long> RATE =
      SECTION.signed("distributed-tracing-sampling-rate", 0, "Traced requests per million.");

  public static final Setting<Optional<TracingOptions>> TRACING =
      SECTION.derive(TracingOptions::tracing);

  /** The maximum sampling rate, in samples per million. At this rate every request is traced. */
  private static final int SAMPLES_MAX = 1_000_000;

  private static Optional<TracingOptions> tracing(Settings values) {
    if (!ENABLE.of(values)) {
      return Optional.empty();
    }
    String collector = ADDRESS.of(values);
    if (!collector.matches("(\\[[0-9a-fA-F:.]+]|[^:/?#\\[\\]@\\s]+):[0-9]{1,5}")) {
      throw new IllegalArgumentException(
          "--distributed-tracing-address must be \"host:port\", not \"" + collector + "\"");
    }
    long samples = RATE.of(values);
    if (samples < 0 || samples > SAMPLES_MAX) {
      throw new IllegalArgumentException(
          "--distributed-tracing-sampling-rate must be from 0 to 1000000, not %d"
              .formatted(samples));
    }
    return Optional.of(
        new TracingOptions(collector, SERVICE.of(values), INSTANCE.of(values), (int) samples));
  }
}
