// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.plugins;

import io.cairn.environment.TypedText;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginDescriptor.Kind;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.transport.TransportPlugin;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The plugins of a server, sorted by kind and name. Instances are immutable.
 *
 * <p>Methods throw {@link PluginException} for a plugin that cannot be used.
 */
public final class Plugins {
  /** A server has at most one plugin of each of these kinds. */
  private static final Set<Kind> SINGLE = Set.of(Kind.AUTH, Kind.TLS, Kind.NETWORK);

  private final List<Installed> all;
  private final List<Path> libraries;

  private Plugins(Stream<Installed> plugins, List<Path> libraries) {
    this.all =
        plugins
            .sorted(Comparator.comparing(Installed::kind).thenComparing(Installed::name))
            .toList();
    this.libraries = libraries;
    for (int i = 1; i < all.size(); i++) {
      Installed first = all.get(i - 1);
      Installed second = all.get(i);
      if (first.kind() == second.kind() && first.name().equals(second.name())) {
        throw new PluginException(
            "%s has the same name as %s; remove one of them".formatted(second, first));
      }
      if (first.kind() == second.kind() && SINGLE.contains(first.kind())) {
        throw new PluginException(
            ("%s and %s both have the kind %s, but a server runs only one plugin of that kind;"
                    + " remove one of them")
                .formatted(second, first, first.kind()));
      }
    }
  }

  /** Creates an instance from the plugins that a distribution lists. */
  public static Plugins of(Collection<? extends Plugin> listed) {
    return new Plugins(listed.stream().map(Installed::builtIn), List.of());
  }

  /** Finds the plugins that are declared as services in the class loader's jars. */
  public static List<Plugin> find(ClassLoader classes) {
    Map<Class<?>, ServiceLoader.Provider<? extends Plugin>> found = new LinkedHashMap<>();
    for (Class<? extends Plugin> service : List.of(Plugin.class, StorageBackend.class)) {
      ServiceLoader.load(service, classes).stream()
          .forEach(provider -> found.putIfAbsent(provider.type(), provider));
    }
    return found.values().stream().<Plugin>map(ServiceLoader.Provider::get).toList();
  }

  /** Returns these plugins plus {@code plugin}. */
  public Plugins with(Installed plugin) {
    return new Plugins(Stream.concat(all.stream(), Stream.of(plugin)), libraries);
  }

  /**
   * Returns these plugins plus the drop-ins in a directory. Drop-ins are loaded only if {@link
   * DropIns} is installed.
   *
   * @param directory the drop-in directory; defaults to the installation's {@code plugins}
   *     directory
   */
  public Plugins withDropIns(Optional<Path> directory) {
    if (all.stream().noneMatch(each -> each.plugin() instanceof DropIns)) {
      return this;
    }
    DropIns.Found found = DropIns.load(directory);
    return new Plugins(Stream.concat(all.stream(), found.plugins().stream()), found.libraries());
  }

  /** All plugins. */
  public List<Installed> all() {
    return all;
  }

  /** The plugins of one kind. */
  public List<Installed> all(Kind kind) {
    return all.stream().filter(each -> each.kind() == kind).toList();
  }

  /** The drop-in jars that contain no plugin. */
  public List<Path> libraries() {
    return libraries;
  }

  /** Whether there is a plugin of this kind and name. */
  public boolean has(Kind kind, String name) {
    return all(kind).stream().anyMatch(each -> each.name().equals(name));
  }

  /** Returns the plugins that can be selected for {@code choice}. */
  public List<Installed> candidates(Choice choice) {
    return all(choice.kind()).stream()
        .filter(each ->
            choice != Choice.TRANSPORT || each.descriptor().offers(TransportPlugin.CLIENT_URLS))
        .toList();
  }

  /**
   * Returns the default plugin: the only candidate, or the preferred one. Drop-ins are considered
   * only if no plugin is built in.
   */
  public Optional<Installed> standard(Choice choice) {
    List<Installed> builtIn = candidates(choice).stream().filter(each -> !each.isDropIn()).toList();
    List<Installed> eligible = builtIn.isEmpty() ? candidates(choice) : builtIn;
    List<Installed> best =
        eligible.size() == 1
            ? eligible
            : eligible.stream().filter(each -> each.plugin().isPreferred()).toList();
    return best.size() == 1 ? Optional.of(best.getFirst()) : Optional.empty();
  }

  /**
   * Returns the plugin named {@code name} among the candidates for {@code choice}, or the default
   * plugin if {@code name} is empty.
   */
  public Installed choose(Choice choice, String name) {
    List<Installed> candidates = candidates(choice);
    List<String> names = candidates.stream().map(Installed::name).toList();
    if (!name.isEmpty() && !names.contains(name)) {
      // Keep this wording, because programs that have already been released depend on it.
      throw new PluginException(
          "no %s '%s'; there are %s".formatted(choice.noun(), TypedText.name(name), names));
    }
    if (names.isEmpty()) {
      throw new PluginException("this distribution has no " + choice.noun());
    }
    return name.isEmpty()
        ? standard(choice)
            .orElseThrow(() ->
                new PluginException(
                    "--%s must name a %s; the choices are %s"
                        .formatted(choice.option(), choice.noun(), names)))
        : candidates.get(names.indexOf(name));
  }
}
