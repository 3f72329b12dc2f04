// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.plugins;

import io.cairn.spi.plugin.Extension;
import io.cairn.spi.plugin.ExtensionPlugin;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.plugin.Protection;
import java.util.List;
import java.util.Optional;

/**
 * Loads drop-in plugins from the jars in a directory. This loader is itself a plugin, and is active
 * only if the distribution lists it.
 *
 * <p>A drop-in sees the JDK, the SPI and its own libraries, in any version. It sees none of the
 * server's other classes or libraries.
 */
public final class DropIns implements ExtensionPlugin {
  /** The option that names the directory. */
  public static final String OPTION = "plugins-dir";

  @Override
  public PluginDescriptor descriptor() {
    return PluginDescriptor.of(
        "drop-ins",
        PluginDescriptor.Kind.EXTENSION,
        PluginDescriptor.SPI_VERSION,
        "further plugins from the jars in a directory");
  }

  @Override
  public List<Option> options() {
    return List.of(
        Option.text(OPTION, "Directory of plugin jars; if empty, 'plugins' in the installation.")
            .protecting(Protection.REPLACEABLE.allowingEmpty()));
  }

  @Override
  public Optional<Extension> create(PluginContext context) {
    return Optional.empty();
  }
}
