// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.plugins;

import io.cairn.environment.TypedText;
import io.cairn.spi.decorator.StorageDecorator;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.storage.StorageBackend;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The plugins that a name such as {@code rocksdb+deflate} selects (D5).
 *
 * @param decorators the decorators, the innermost first
 */
public record BackendStack(Installed backend, List<Installed> decorators) {
  /**
   * Resolves a name. The empty name selects the default backend.
   *
   * @throws PluginException if a plugin is missing
   */
  public static BackendStack of(Plugins plugins, String name) {
    List<String> names = List.of(name.split("\\+", -1));
    if (names.size() > 1 && names.contains("")) {
      throw new PluginException("a decorated backend must be named as BACKEND+DECORATOR");
    }
    return new BackendStack(
        plugins.choose(Choice.BACKEND, names.getFirst()),
        names.stream().skip(1).map(each -> requireDecorator(plugins, each)).toList());
  }

  /** The name that the data directory records. */
  public String name() {
    return Stream.concat(Stream.of(backend), decorators.stream())
        .map(Installed::name)
        .collect(Collectors.joining("+"));
  }

  /** Wraps the configured backend in its decorators, which {@code configure} prepares. */
  public StorageBackend decorate(
      StorageBackend configured, Function<Installed, StorageDecorator> configure) {
    return decorators.isEmpty()
        ? configured
        : new CheckedDecorators(name(), configured, decorators.stream().map(configure).toList());
  }

  private static Installed requireDecorator(Plugins plugins, String name) {
    List<Installed> all = plugins.all(PluginDescriptor.Kind.DECORATOR);
    return all.stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new PluginException(
                "the storage decorator '%s' is not installed; the installed ones are %s. Put it into the plugins directory"
                    .formatted(TypedText.name(name), all.stream().map(Installed::name).toList())));
  }
}
