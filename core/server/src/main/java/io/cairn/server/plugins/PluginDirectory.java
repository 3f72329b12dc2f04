// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.plugins;

import io.cairn.environment.FileFailure;
import io.cairn.spi.plugin.Plugin;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * The plugins in a directory of jars.
 *
 * <p>Each subdirectory has a class loader of its own. The loose jars share one loader, so that a
 * plugin finds the libraries alongside it. A loose plugin that bundles another version of a class
 * in another loose jar gets a loader of its own.
 */
final class PluginDirectory {
  private final boolean isDropIn;
  private final List<Installed> plugins = new ArrayList<>();
  private final List<Path> libraries = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  private PluginDirectory(boolean isDropIn) {
    this.isDropIn = isDropIn;
  }

  /** Loads the plugins; {@code isDropIn} is false for those that the distribution brings. */
  static PluginDirectory load(Path directory, boolean isDropIn) {
    PluginDirectory found = new PluginDirectory(isDropIn);
    PluginLoader shared = found.loadLoose(directory);
    List<Installed> loose = found.plugins();
    for (Path entry : list(directory, "")) {
      if (Files.isDirectory(entry) && !entry.endsWith("lost+found")) {
        found.loadSubdirectory(entry, shared).forEach(each -> found.addUnlessLoose(each, loose));
      }
    }
    if (found.plugins.isEmpty() && !found.libraries.isEmpty()) {
      throw new PluginException(
          "the jars %s contain no plugin: none of them has a file 'META-INF/services/%s'"
              .formatted(found.libraries, Plugin.class.getName()));
    }
    return found;
  }

  List<Installed> plugins() {
    return List.copyOf(plugins);
  }

  /** The loose jars that list no plugin. */
  List<Path> libraries() {
    return List.copyOf(libraries);
  }

  List<String> warnings() {
    return List.copyOf(warnings);
  }

  private PluginLoader loadLoose(Path directory) {
    List<Jar> jars = list(directory, ".jar").stream().map(Jar::read).toList();
    List<Jar> isolated = new ArrayList<>();
    List<Jar> together = new ArrayList<>();
    for (Jar jar : jars) {
      boolean conflicts =
          jar.listsPlugins()
              && jars.stream().anyMatch(other -> jar.findConflict(other).isPresent());
      (conflicts ? isolated : together).add(jar);
    }
    warnOfConflicts(together);
    // Other plugins may use the classes of an isolated jar, but those must not hide a library's.
    PluginLoader shared =
        open(directory, Stream.concat(together.stream(), isolated.stream()).toList(), null);
    for (Jar jar : jars) {
      if (jar.listsPlugins()) {
        plugins.addAll(
            listedIn(
                jar, isolated.contains(jar) ? open(jar.path(), List.of(jar), shared) : shared));
      } else {
        libraries.add(jar.path());
      }
    }
    return shared;
  }

  private List<Installed> loadSubdirectory(Path directory, PluginLoader shared) {
    List<Jar> jars = list(directory, ".jar").stream().map(Jar::read).toList();
    List<Jar> listing = jars.stream().filter(Jar::listsPlugins).toList();
    if (listing.isEmpty()) {
      warnings.add(
          "the directory '%s' is ignored, because no jar directly in it has a file 'META-INF/services/%s'"
              .formatted(directory, Plugin.class.getName()));
      return List.of();
    }
    warnOfConflicts(jars);
    PluginLoader classes = open(directory, jars, shared);
    List<Installed> listed =
        listing.stream().flatMap(jar -> listedIn(jar, classes).stream()).toList();
    // A plugin may use one of Cairn's plugins as a library. That copy is not installed.
    List<Installed> foreign =
        listed.stream().filter(each -> !each.type().getName().startsWith("io.cairn.")).toList();
    return foreign.isEmpty() ? listed : foreign;
  }

  /** A loose jar wins, because operators keep its previous version in a subdirectory. */
  private void addUnlessLoose(Installed plugin, List<Installed> loose) {
    loose.stream()
        .filter(each -> each.kind() == plugin.kind() && each.name().equals(plugin.name()))
        .findFirst()
        .ifPresentOrElse(
            winner ->
                warnings.add(
                    "%s is ignored, because '%s' has the same plugin; remove one of them"
                        .formatted(plugin, winner.source())),
            () -> plugins.add(plugin));
  }

  private PluginLoader open(Path place, List<Jar> jars, @Nullable PluginLoader shared) {
    PluginLoader classes = new PluginLoader(place, jars.stream().map(Jar::path).toList(), shared);
    try {
      classes.registerDrivers();
    } catch (ServiceConfigurationError | LinkageError e) {
      // The driver may belong to a library, and the plugin may never use it.
      warnings.add(
          "a JDBC driver in '%s' cannot be loaded: %s"
              .formatted(place, PluginException.describe(e)));
    }
    return classes;
  }

  private List<Installed> listedIn(Jar jar, PluginLoader classes) {
    return classes.listedIn(jar.path()).stream()
        .map(plugin -> Installed.of(plugin, jar.path().toString(), isDropIn))
        .toList();
  }

  /** A conflict is not an error, because many libraries overlap without harm. */
  private void warnOfConflicts(List<Jar> jars) {
    for (int i = 0; i < jars.size(); i++) {
      Jar first = jars.get(i);
      for (Jar later : jars.subList(i + 1, jars.size())) {
        first
            .findConflict(later)
            .ifPresent(file ->
                warnings.add(
                    ("'%s' hides another version of %s in '%s'; give each plugin a directory of"
                            + " its own, with one version of each library")
                        .formatted(first.path(), file, later.path())));
      }
    }
  }

  private static List<Path> list(Path directory, String suffix) {
    List<Path> entries = new ArrayList<>();
    // Skip hidden entries, such as '._NAME' in archives from macOS and '..data' in volumes of
    // Kubernetes.
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "[!.]*" + suffix)) {
      files.forEach(entries::add);
    } catch (IOException e) {
      throw new PluginException(
          "cannot read the plugin directory '" + directory + "': " + FileFailure.describe(e));
    }
    entries.sort(null); // The order must be the same on every file system.
    return entries;
  }

  /** A jar, with the checksum of each of its class files. */
  private record Jar(Path path, boolean listsPlugins, Map<String, Long> checksums) {
    /** Fails for a damaged jar, which a class loader would silently skip. */
    static Jar read(Path path) {
      try (ZipFile zip = new ZipFile(path.toFile())) {
        Map<String, Long> checksums = new HashMap<>();
        zip.stream()
            .filter(entry -> isLoadable(entry.getName()))
            .forEach(entry -> checksums.put(entry.getName(), entry.getCrc()));
        boolean listsPlugins =
            Plugins.SERVICES.stream()
                .anyMatch(type -> zip.getEntry(PluginLoader.SERVICES + type.getName()) != null);
        return new Jar(path, listsPlugins, checksums);
      } catch (IOException e) {
        throw new PluginException("the plugins in '" + path + "' cannot be loaded", e);
      }
    }

    /** Returns a class file that both jars contain, with different content. */
    Optional<String> findConflict(Jar other) {
      if (checksums.size() > other.checksums.size()) {
        return other.findConflict(this);
      }
      return checksums.entrySet().stream()
          .filter(own ->
              !own.getValue().equals(other.checksums.getOrDefault(own.getKey(), own.getValue())))
          .map(Map.Entry::getKey)
          .findFirst();
    }

    private static boolean isLoadable(String file) {
      return file.endsWith(".class")
          && !file.endsWith("-info.class")
          && !PluginLoader.isProvided(file.replace('/', '.'));
    }
  }
}
