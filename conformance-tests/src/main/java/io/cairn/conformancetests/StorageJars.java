// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import io.cairn.conformancetests.report.CannotRunException;
import io.cairn.conformancetests.report.SubjectJars;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.storage.StorageBackend;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.TreeMap;

/**
 * The backends in a set of jars. The jars are loaded in the same way as the server's plugin jars.
 * They can access the JDK, the SPI and each other, but not the kit or its libraries.
 */
public final class StorageJars {

  private final List<Path> jars;
  private final NavigableMap<String, ServiceLoader.Provider<? extends Plugin>> backends =
      new TreeMap<>();

  private StorageJars(List<Path> jars) {
    this.jars = jars;
  }

  /**
   * Finds the backends at the given paths. Each path is a jar, or a directory of jars or classes.
   *
   * @throws CannotRunException if a jar or directory cannot be read, or has a backend that cannot
   *     be examined
   */
  public static StorageJars open(List<String> places) throws CannotRunException {
    StorageJars opened = new StorageJars(SubjectJars.of(places).paths());
    opened.discover();
    return opened;
  }

  private void discover() throws CannotRunException {
    // The loader stays open until the process exits, because engines keep loading classes from it.
    ClassLoader classes = new SubjectJars(jars).pluginLoader();
    try {
      for (ServiceLoader.Provider<? extends Plugin> provider : SubjectJars.backendsOf(classes)) {
        String name = checked(provider).name();
        if (backends.put(name, provider) != null) {
          throw new CannotRunException("two backends have the name '" + name + "'");
        }
      }
    } catch (ServiceConfigurationError e) {
      throw new CannotRunException("a backend cannot be loaded: " + e.getMessage(), e);
    }
    if (backends.isEmpty()) {
      throw new CannotRunException(
          "no storage backend in %s: the jars list none in 'META-INF/services/%s'"
              .formatted(jars, Plugin.class.getName()));
    }
  }

  /** Validates a plugin as the server does, and returns its descriptor. */
  private static PluginDescriptor checked(ServiceLoader.Provider<? extends Plugin> provider)
      throws CannotRunException {
    String type = provider.type().getName();
    PluginDescriptor descriptor;
    try {
      descriptor = provider.get().descriptor();
    } catch (RuntimeException | LinkageError e) {
      // A plugin compiled against another version of the SPI can throw arbitrary errors here.
      throw new CannotRunException("'" + type + "' has no valid descriptor: " + e, e);
    }
    if (descriptor.spiVersion() != PluginDescriptor.SPI_VERSION) {
      throw new CannotRunException(
          ("the backend '%s' was built for version %d of the plugin interface; this kit "
                  + "tests version %d")
              .formatted(descriptor.name(), descriptor.spiVersion(), PluginDescriptor.SPI_VERSION));
    }
    if (descriptor.kind() != PluginDescriptor.Kind.STORAGE) {
      throw new CannotRunException(
          "the plugin '%s' declares the kind %s, but is listed as a storage backend"
              .formatted(descriptor.name(), descriptor.kind()));
    }
    return descriptor;
  }

  List<Path> jars() {
    return jars;
  }

  /** The names of all backends in the jars, sorted. */
  public List<String> names() {
    return List.copyOf(backends.keySet());
  }

  /**
   * The name of the backend to test: the requested backend, or else the only backend.
   *
   * @throws CannotRunException if there is no such backend, or if there are several and none was
   *     requested
   */
  public String choose(Optional<String> asked) throws CannotRunException {
    if (asked.isPresent() && !backends.containsKey(asked.get())) {
      throw new CannotRunException(
          "unknown storage backend '" + asked.get() + "'; the backends are " + backends.keySet());
    }
    if (asked.isEmpty() && backends.size() > 1) {
      throw new CannotRunException(
          "several storage backends: " + backends.keySet() + "; choose one with '--backend'");
    }
    return asked.orElseGet(backends::firstKey);
  }

  /** A new instance of the backend that has this name, configured as the server does it. */
  public StorageBackend backend(String name) {
    StorageBackend plugin = plugin(name);
    Thread thread = Thread.currentThread();
    ClassLoader own = thread.getContextClassLoader();
    try {
      SubjectJars.enter(plugin.getClass().getClassLoader());
      return ConfiguredBackend.of(() -> plugin).backend();
    } finally {
      thread.setContextClassLoader(own);
    }
  }

  StorageBackend plugin(String name) {
    ServiceLoader.Provider<? extends Plugin> provider = backends.get(name);
    if (provider == null) {
      throw new IllegalArgumentException("no storage backend '" + name + "'");
    }
    return (StorageBackend) provider.get();
  }
}
