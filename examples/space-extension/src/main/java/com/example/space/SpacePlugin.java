// SPDX-License-Identifier: Apache-2.0
package com.example.space;

import io.cairn.spi.plugin.Extension;
import io.cairn.spi.plugin.ExtensionPlugin;
import io.cairn.spi.plugin.HealthCheck;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.plugin.Settings;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Warns when the disk of the data directory is almost full. */
public final class SpacePlugin implements ExtensionPlugin {
  @Override
  public PluginDescriptor descriptor() {
    return PluginDescriptor.of(
        "space", PluginDescriptor.Kind.EXTENSION, PluginDescriptor.SPI_VERSION, "a disk check");
  }

  @Override
  public List<Option> options() {
    return List.of(Option.number("space-min-bytes", 1 << 30, "Free space below which to warn."));
  }

  @Override
  public Optional<Extension> create(PluginContext context) {
    Settings settings = context.settings();
    return Optional.of(new FreeSpace(settings.dataDirectory(), settings.number("space-min-bytes")));
  }

  /** To read, write or watch keys, override {@link Extension#start}, which receives the store. */
  record FreeSpace(Path directory, long bytesMin) implements Extension, HealthCheck {
    @Override
    public List<Problem> problems() {
      return directory.toFile().getUsableSpace() >= bytesMin
          ? List.of()
          : List.of(new Problem(Severity.WARNING, "The disk is almost full.", "Enlarge it."));
    }
  }
}
