// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import io.cairn.server.Server;
import io.cairn.server.ServerCommand;
import io.cairn.server.plugins.PluginException;
import io.cairn.server.plugins.Plugins;
import io.cairn.spi.plugin.Plugin;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.Set;
import java.util.function.Function;

/** The entry point of the server process. */
public final class Main {
  private Main() {}

  /** Runs the {@linkplain Distribution#installed installed} distribution until it is stopped. */
  public static void main(String[] arguments) {
    run(List.of(arguments), Distribution.installed());
  }

  /** Runs a server until a signal stops it. Exits if the server cannot run. */
  public static void run(List<String> arguments, Distribution distribution) {
    ServerCommand.run(arguments, plugins(distribution), Server::of);
  }

  /** Returns a function from the directory of drop-ins to all plugins of a server. */
  static Function<Optional<Path>, Plugins> plugins(Distribution distribution) {
    return directory -> {
      Set<Plugin> listed;
      try {
        listed = distribution.plugins();
      } catch (ServiceConfigurationError | RuntimeException | LinkageError e) {
        throw new PluginException("the plugins of this distribution cannot be created", e);
      }
      return Plugins.of(listed).withDefaults(distribution.defaults()).withDropIns(directory);
    };
  }
}
