// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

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
import io.cairn.spi.route.MountedRoutes;
import io.cairn.spi.route.RoutePlugin;
import io.cairn.spi.store.StoreService;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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
      each.plugin().check(settings);
      create(each)
          .ifPresent(part ->
              each.publish(
                  part, context.get(MetricRegistry.class), context.get(PluginRegistry.class)));
    }
  }

  private Optional<? extends Extension> create(Installed installed) {
    return switch (installed.plugin()) {
      case InterceptorPlugin plugin ->
          plugin.create(context).map(part -> requests.add(installed, part));
      case RoutePlugin plugin -> plugin.create(context).map(part -> requests.add(installed, part));
      case ExtensionPlugin plugin -> plugin.create(context).filter(extensions::add);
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

  List<MountedRoutes> routes() {
    return requests.routes();
  }

  void stop() {
    stops.reversed().forEach(Runnable::run);
  }
}
