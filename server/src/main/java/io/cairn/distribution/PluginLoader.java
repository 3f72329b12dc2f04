// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import io.cairn.environment.FileFailure;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.storage.StorageBackend;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/**
 * Loads storage backends from the jars in a plugin directory.
 *
 * <p>Plugins see the JDK, the SPI, and each other, but none of the server's other classes or
 * libraries. A plugin therefore brings its own libraries, in any version.
 */
public final class PluginLoader {
  private static final String SHARED = "io.cairn.spi.";
  private static final String IN_A_JAR = "jar:file:";

  private final @Nullable Path folder;

  /**
   * Uses the directory {@code asked}. The default is {@code plugins}, a sibling of the directory
   * that contains the server's jar.
   */
  PluginLoader(Optional<Path> asked) {
    folder = asked.orElseGet(PluginLoader::besideTheServer);
  }

  /**
   * Locates a resource of the jar instead of the class. For a class from the ahead-of-time cache,
   * the JDK reports where the jar was when the cache was built.
   */
  private static @Nullable Path besideTheServer() {
    URL self = PluginLoader.class.getResource(PluginLoader.class.getSimpleName() + ".class");
    if (self == null || !self.toString().startsWith(IN_A_JAR)) {
      return null; // The server was not loaded from a jar file.
    }
    String jar = self.toString().substring("jar:".length(), self.toString().indexOf("!/"));
    Path lib = Path.of(URI.create(jar)).getParent();
    Path plugins = lib == null ? null : lib.resolveSibling("plugins");
    return plugins != null && Files.isDirectory(plugins) ? plugins : null;
  }

  /**
   * The plugins in the directory, by name.
   *
   * @throws StartException naming the plugin, or the directory, and what is wrong with it
   */
  Map<String, StorageBackend> load() throws StartException {
    Map<String, StorageBackend> found = new LinkedHashMap<>();
    Path from = folder;
    if (from == null) {
      return found;
    }
    List<URL> jars = jars(from);
    if (jars.isEmpty()) {
      return found;
    }
    // Stays open until the process ends, because engines load more classes from it later.
    PluginClasses classes = new PluginClasses(jars.toArray(URL[]::new));
    try {
      for (StorageBackend backend : ServiceLoader.load(StorageBackend.class, classes)) {
        PluginDescriptor descriptor = descriptor(backend, from);
        if (found.put(descriptor.name(), backend) != null) {
          throw new StartException(
              "two plugins in '" + from + "' have the name '" + descriptor.name() + "'");
        }
      }
    } catch (ServiceConfigurationError e) {
      throw new StartException("a plugin in '" + from + "' cannot be loaded: " + e.getMessage(), e);
    }
    if (found.isEmpty()) {
      throw new StartException(
          "the jars in '%s' offer no storage backend: none of them has a file 'META-INF/services/%s'"
              .formatted(from, StorageBackend.class.getName()));
    }
    return found;
  }

  private static List<URL> jars(Path folder) throws StartException {
    List<Path> jars = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*.jar")) {
      files.forEach(jars::add);
      jars.sort(null); // the same order on every file system
      List<URL> urls = new ArrayList<>();
      for (Path jar : jars) {
        urls.add(jar.toUri().toURL());
      }
      return urls;
    } catch (IOException e) {
      throw new StartException(
          "cannot read the folder of plugins '" + folder + "': " + FileFailure.describe(e), e);
    }
  }

  private static PluginDescriptor descriptor(StorageBackend backend, Path folder)
      throws StartException {
    String type = backend.getClass().getName();
    PluginDescriptor descriptor;
    try {
      descriptor = backend.descriptor();
    } catch (RuntimeException | LinkageError e) {
      // A plugin compiled against another version of the SPI can fail here with any error.
      throw new StartException(
          "the plugin '" + type + "' in '" + folder + "' does not say what it is: " + e, e);
    }
    if (descriptor.spiVersion() != PluginDescriptor.SPI_VERSION) {
      throw new StartException(
          "the plugin '%s' in '%s' is made for version %d of the plugin interface; this server has version %d"
              .formatted(
                  descriptor.name(),
                  folder,
                  descriptor.spiVersion(),
                  PluginDescriptor.SPI_VERSION));
    }
    if (descriptor.kind() != PluginDescriptor.Kind.STORAGE) {
      throw new StartException(
          "the plugin '%s' in '%s' says that it is for %s, but it is listed for storage"
              .formatted(descriptor.name(), folder, descriptor.kind()));
    }
    return descriptor;
  }

  /** Takes the SPI from the server and everything else from the plugins or the JDK. */
  private static final class PluginClasses extends URLClassLoader {
    PluginClasses(URL[] jars) {
      super("plugins", jars, ClassLoader.getPlatformClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (name.startsWith(SHARED)) {
        return PluginLoader.class.getClassLoader().loadClass(name);
      }
      return super.loadClass(name, resolve);
    }
  }
}
