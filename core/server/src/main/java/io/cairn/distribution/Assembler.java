// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import io.cairn.server.config.Configuration;
import io.cairn.server.plugins.PluginException;
import io.cairn.server.plugins.Plugins;
import io.cairn.spi.plugin.Plugin;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.Set;
import java.util.function.Function;

/**
 * Reads the options of a member, and builds the member from those options.
 *
 * @param plugins takes the drop-in directory and returns the available plugins. The assembler
 *     accepts the options of these plugins
 */
record Assembler(Function<Optional<Path>, Plugins> plugins, Main.Assembly assembly) {
  static Assembler of(Distribution distribution) {
    return new Assembler(directory -> listed(distribution).withDropIns(directory), Server::of);
  }

  static Plugins listed(Distribution distribution) {
    Set<Plugin> plugins;
    try {
      plugins = distribution.plugins();
    } catch (ServiceConfigurationError | RuntimeException | LinkageError e) {
      throw new PluginException("the plugins of this distribution cannot be created", e);
    }
    return Plugins.of(plugins).withDefaults(distribution.defaults());
  }

  Configuration read(List<String> arguments, Map<String, String> environment) {
    return Configuration.read(arguments, environment, plugins);
  }
}
