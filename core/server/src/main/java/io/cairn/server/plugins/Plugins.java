// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.plugins;

import io.cairn.environment.TypedText;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginDescriptor.Kind;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.transport.TransportPlugin;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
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

  /** The types under whose names a jar lists its plugins (P5). */
  static final List<Class<? extends Plugin>> SERVICES = List.of(Plugin.class, StorageBackend.class);

  /** The directory, alongside the server's jar, of the distribution's isolated plugins. */
  private static final String ISOLATED = "isolated-plugins";

  private final List<Installed> all;
  private final List<PluginDirectory> directories;
  private final List<String> defaults;

  private Plugins(
      Stream<Installed> plugins, List<PluginDirectory> directories, List<String> defaults) {
    List<Installed> given = plugins.toList();
    this.all =
        given.stream()
            .filter(each -> given.stream().noneMatch(other -> replaces(other, each)))
            .sorted(Comparator.comparing(Installed::kind).thenComparing(Installed::name))
            .toList();
    this.directories = directories;
    this.defaults = List.copyOf(defaults);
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

  private static boolean replaces(Installed plugin, Installed other) {
    return plugin.kind() == other.kind()
        && SINGLE.contains(plugin.kind())
        && !other.isDropIn()
        && plugin.descriptor().offers(Plugin.REPLACES_BUILT_IN)
        && !other.descriptor().offers(Plugin.REPLACES_BUILT_IN);
  }

  /** Creates an instance from the plugins that a distribution lists. */
  public static Plugins of(Collection<? extends Plugin> listed) {
    return new Plugins(listed.stream().map(Installed::builtIn), List.of(), List.of());
  }

  /** Finds the plugins that are declared as services in the class loader's jars. */
  public static List<Plugin> find(ClassLoader classes) {
    Map<Class<?>, ServiceLoader.Provider<? extends Plugin>> found = new LinkedHashMap<>();
    for (Class<? extends Plugin> service : SERVICES) {
      ServiceLoader.load(service, classes).stream()
          .forEach(provider -> found.putIfAbsent(provider.type(), provider));
    }
    return found.values().stream().<Plugin>map(ServiceLoader.Provider::get).toList();
  }

  /** Returns these plugins with the defaults that a distribution names, in its order. */
  public Plugins withDefaults(List<String> names) {
    return new Plugins(all.stream(), directories, names);
  }

  /**
   * Returns these plugins plus the isolated plugins of the distribution and the drop-ins in a
   * directory. Drop-ins are loaded only if {@link DropIns} is installed.
   *
   * @param directory the drop-in directory; defaults to the installation's {@code plugins}
   *     directory
   */
  public Plugins withDropIns(Optional<Path> directory) {
    List<PluginDirectory> found = new ArrayList<>();
    findInstalled(ISOLATED).ifPresent(path -> found.add(PluginDirectory.load(path, false)));
    if (all.stream().anyMatch(each -> each.plugin() instanceof DropIns)) {
      directory
          .or(() -> findInstalled("../plugins"))
          .ifPresent(path -> found.add(PluginDirectory.load(path, true)));
    }
    return new Plugins(
        Stream.concat(all.stream(), found.stream().flatMap(each -> each.plugins().stream())),
        found,
        defaults);
  }

  /** Resolves a directory against that of the server's jar. */
  private static Optional<Path> findInstalled(String directory) {
    return Optional.ofNullable(Installed.jarOf(Plugins.class))
        .map(jar -> jar.resolveSibling(directory).normalize())
        .filter(Files::isDirectory);
  }

  /** All plugins. */
  public List<Installed> all() {
    return all;
  }

  /** The distribution's defaults that name no plugin. */
  public List<String> findUnknownDefaults() {
    return defaults.stream()
        .filter(name -> all.stream().noneMatch(each -> each.isCalled(name)))
        .toList();
  }

  /** The plugins of one kind. */
  public List<Installed> all(Kind kind) {
    return all.stream().filter(each -> each.kind() == kind).toList();
  }

  /** The drop-in jars that contain no plugin. */
  public List<Path> libraries() {
    return directories.stream().flatMap(each -> each.libraries().stream()).toList();
  }

  /** What an operator should correct in the plugin directories. */
  public List<String> warnings() {
    return directories.stream().flatMap(each -> each.warnings().stream()).toList();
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
   * Returns the default plugin: the one that the distribution names, the only candidate, or the
   * preferred one. Drop-ins are considered only if no plugin is built in.
   */
  public Optional<Installed> standard(Choice choice) {
    List<Installed> builtIn = candidates(choice).stream().filter(each -> !each.isDropIn()).toList();
    List<Installed> eligible = builtIn.isEmpty() ? candidates(choice) : builtIn;
    for (String name : defaults) {
      Optional<Installed> named = eligible.stream().filter(each -> each.isCalled(name)).findFirst();
      if (named.isPresent()) {
        return named;
      }
    }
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
