// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import io.cairn.apigrpc.GrpcSettings;
import io.cairn.apigrpc.GrpcTransportModule;
import io.cairn.apigrpc.HttpFrontend;
import io.cairn.kernel.Kernel;
import io.cairn.server.config.Configuration;
import io.cairn.server.plugins.Installed;
import io.cairn.server.plugins.Plugins;
import io.cairn.server.requests.RequestPlugins;
import io.cairn.spi.interceptor.InterceptorPlugin;
import io.cairn.spi.metrics.MetricRegistry;
import io.cairn.spi.plugin.Extension;
import io.cairn.spi.plugin.ExtensionPlugin;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginRegistry;
import io.cairn.spi.route.RoutePlugin;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.transport.Transport;
import io.cairn.spi.transport.TransportPlugin;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Runs a test's plugins in one member, with the server's own code. */
final class LoadedPlugins {
  private final PluginContext context;
  private final RequestPlugins requests;
  private final List<Extension> extensions = new ArrayList<>();
  private final List<Runnable> stops = new ArrayList<>();

  LoadedPlugins(List<Plugin> wanted, List<String> options, List<Object> services) {
    Plugins plugins = Plugins.of(wanted);
    List<String> declared =
        wanted.stream()
            .flatMap(each -> each.options().stream())
            .map(each -> "--" + each.name())
            .toList();
    for (String option : options) {
      String name = option.split("=", 2)[0];
      if (!declared.contains(name)) {
        throw new IllegalArgumentException(
            "the plugins have no option '" + name + "'; they have " + declared);
      }
    }
    Configuration settings = Configuration.read(options, Map.of(), _ -> plugins);
    this.context = PluginContext.of(settings, services.toArray());
    this.requests = new RequestPlugins(context.scheduler(), context.time(), context.log());
    for (Installed each : plugins.all()) {
      PluginContext own = PluginContext.of(settings.seenBy(each), services.toArray());
      each.plugin().check(own.settings());
      create(each, own)
          .ifPresent(part ->
              each.publish(part, own.get(MetricRegistry.class), own.get(PluginRegistry.class)));
    }
  }

  private Optional<? extends Extension> create(Installed installed, PluginContext own) {
    return switch (installed.plugin()) {
      case InterceptorPlugin plugin ->
          plugin.create(own).map(part -> requests.add(installed, part));
      case RoutePlugin plugin -> plugin.create(own).map(part -> requests.add(installed, part));
      case ExtensionPlugin plugin -> plugin.create(own).filter(extensions::add);
      default ->
          throw new IllegalArgumentException(
              installed + " is not an interceptor, a route or an extension; use EmbeddedServer");
    };
  }

  /** Starts the parts, and returns the store for clients. */
  StoreService start(Kernel kernel) {
    StoreService served = requests.start(kernel, context.get(MetricRegistry.class), stops::add);
    for (Extension extension : extensions) {
      extension.start(served);
      stops.add(extension::stop);
    }
    return served;
  }

  /** Creates a transport that also serves the routes. */
  Transport transport(GrpcSettings settings, HttpFrontend http) {
    Object[] services =
        Stream.concat(Stream.of(context.log(), http), requests.routes().stream()).toArray();
    return ((TransportPlugin) GrpcTransportModule.plugin(Optional.of(settings)))
        .create(PluginContext.of(context.settings(), services));
  }

  void stop() {
    stops.reversed().forEach(Runnable::run);
  }
}
