// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.plugins;

import io.cairn.environment.TypedText;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.spi.decorator.StorageDecorator;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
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

  /**
   * Returns the stack that a data directory records, or the default one for a new directory. A
   * backend that loses its data is never inherited, because the operator may expect the default.
   *
   * @throws PluginException if a plugin is missing
   */
  public static BackendStack ofDirectory(Plugins plugins, Disk disk, Path path) {
    String recorded = findRecorded(new MemberDirectory(disk, path.toString())).orElse("");
    if (recorded.isEmpty()) {
      return of(plugins, "");
    }
    try {
      BackendStack stack = of(plugins, recorded);
      return stack.backend().descriptor().offers(StorageBackend.DURABLE) ? stack : of(plugins, "");
    } catch (PluginException e) {
      throw new PluginException(
          "the data directory '%s' was written by backend '%s': %s"
              .formatted(path, recorded, e.getMessage()));
    }
  }

  private static Optional<String> findRecorded(MemberDirectory directory) {
    Optional<MemberIdentity> identity = Optional.empty();
    try {
      identity = directory.readFormat(); // This counts if only CURRENT is damaged.
      identity = directory.read();
    } catch (IOException | IllegalStateException | StorageException _) {
      // The start reads both files again, and then repairs the damage or explains it.
    }
    return identity.map(MemberIdentity::backend);
  }

  /** The name that the data directory records. */
  public String name() {
    return Stream.concat(Stream.of(backend), decorators.stream())
        .map(Installed::name)
        .collect(Collectors.joining("+"));
  }

  /** The plugin whose engine the server calls. */
  public Installed outermost() {
    return decorators.isEmpty() ? backend : decorators.getLast();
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
