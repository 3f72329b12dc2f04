// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp;

import static io.cairn.spi.plugin.Option.Type.BOOL;
import static io.cairn.spi.plugin.Option.Type.URLS;
import static io.cairn.spi.plugin.Option.Type.WORDS;

import io.cairn.spi.metrics.MetricRegistry;
import io.cairn.spi.plugin.Extension;
import io.cairn.spi.plugin.ExtensionPlugin;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.plugin.PluginRegistry;
import io.cairn.spi.plugin.Protection;
import io.cairn.spi.plugin.Settings;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Serves the JSON gateway, health checks, metrics and the console on the same addresses as gRPC.
 */
public final class HttpPlugin implements ExtensionPlugin {
  @Override
  public PluginDescriptor descriptor() {
    return PluginDescriptor.of(
        "http",
        PluginDescriptor.Kind.EXTENSION,
        PluginDescriptor.SPI_VERSION,
        "JSON gateway, keys over HTTP, health checks, metrics and console");
  }

  @Override
  public List<Option> options() {
    return List.of(
        Option.of("listen-client-http-urls", URLS, "", "URLs to listen on for HTTP clients only."),
        Option.of(
            "listen-metrics-urls",
            URLS,
            "",
            "URLs to listen on for metrics and health checks only."),
        Option.of("enable-grpc-gateway", BOOL, "true", "Serve the JSON gateway at /v3/."),
        Option.of("enable-console", BOOL, "true", "Serve the console at /console."),
        Option.of(
            "cors",
            WORDS,
            "",
            "Origins whose web pages may use the store, besides the members' own."),
        Option.of(
                "host-whitelist",
                WORDS,
                "",
                "Host names that HTTP requests without TLS may use, besides the members' own.")
            .protecting(Protection.REPLACEABLE.allowingEmpty()));
  }

  @Override
  public void check(Settings settings) {
    var _ = read(settings);
  }

  @Override
  public Optional<Extension> create(PluginContext context) {
    return Optional.of(
        new HttpApi(
            context.log(),
            read(context.settings()),
            context.get(MetricRegistry.class),
            context.scheduler(),
            context.get(PluginRegistry.class)));
  }

  private static HttpSettings read(Settings settings) {
    return new HttpSettings(
        Set.copyOf(settings.words("cors")),
        Set.copyOf(settings.words("host-whitelist")),
        settings.isDeclared("advertise-client-urls")
            ? settings.words("advertise-client-urls")
            : List.of(),
        settings.isTrue("enable-grpc-gateway"),
        settings.isTrue("enable-console"),
        settings.addresses("listen-client-http-urls"),
        settings.addresses("listen-metrics-urls"));
  }
}
