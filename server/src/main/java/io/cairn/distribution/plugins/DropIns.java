// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.plugins;

import io.cairn.environment.FileFailure;
import io.cairn.spi.plugin.Extension;
import io.cairn.spi.plugin.ExtensionPlugin;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.jar.JarFile;

/**
 * Loads drop-in plugins from the jars in a directory. This loader is itself a plugin, and is active
 * only if the distribution lists it.
 *
 * <p>Drop-ins see the JDK, the SPI and each other, but none of the server's other classes or
 * libraries. A plugin therefore brings its own libraries, in any version.
 */
public final class DropIns implements ExtensionPlugin {
  /** The option that names the directory. */
  public static final String OPTION = "plugins-dir";

  private static final String SHARED = "io.cairn.spi.";

  /**
   * The result of scanning a directory. {@code libraries} lists the jars that contain no plugin.
   */
  record Found(List<Installed> plugins, List<Path> libraries) {}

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
        Option.text(OPTION, "Directory of plugin jars; if empty, 'plugins' in the installation."));
  }

  @Override
  public Optional<Extension> create(PluginContext context) {
    return Optional.empty();
  }

  static Found load(Optional<Path> asked) {
    Optional<Path> directory = asked.or(DropIns::inInstallation);
    List<Path> jars = directory.map(DropIns::jars).orElse(List.of());
    Found found = new Found(new ArrayList<>(), new ArrayList<>());
    if (jars.isEmpty()) {
      return found;
    }
    // The class loader stays open until the process exits, because plugins load more classes from
    // it later.
    ClassLoader classes = new PluginClasses(jars.stream().map(DropIns::url).toArray(URL[]::new));
    for (Path jar : jars) {
      List<Plugin> plugins = listedIn(jar, classes);
      plugins.forEach(plugin -> found.plugins().add(Installed.of(plugin, jar.toString(), true)));
      if (plugins.isEmpty()) {
        found.libraries().add(jar);
      }
    }
    if (found.plugins().isEmpty()) {
      throw new PluginException(
          "the jars %s contain no plugin: none of them has a file 'META-INF/services/%s'"
              .formatted(jars, Plugin.class.getName()));
    }
    return found;
  }

  /** Reads the service files of one jar at a time, so that an error can name the jar. */
  private static List<Plugin> listedIn(Path jar, ClassLoader classes) {
    // Open the jar to detect damage, because a class loader silently skips a damaged jar.
    try (JarFile _ = new JarFile(jar.toFile());
        URLClassLoader one =
            new URLClassLoader(new URL[] {url(jar)}, classes) {
              @Override
              public Enumeration<URL> getResources(String name) throws IOException {
                return findResources(name);
              }
            }) {
      return Plugins.find(one);
    } catch (IOException | ServiceConfigurationError | RuntimeException | LinkageError e) {
      throw new PluginException("the plugins in '" + jar + "' cannot be loaded", e);
    }
  }

  /**
   * Returns the installation's {@code plugins} directory, if it exists. For a server jar in {@code
   * x/lib}, this is {@code x/plugins}.
   */
  private static Optional<Path> inInstallation() {
    return Optional.ofNullable(Installed.jarOf(DropIns.class))
        .map(Path::getParent)
        .map(lib -> lib.resolveSibling("plugins"))
        .filter(Files::isDirectory);
  }

  private static List<Path> jars(Path directory) {
    List<Path> jars = new ArrayList<>();
    // Skip hidden files, because archives created on macOS contain a '._NAME' file for each real
    // file.
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "[!.]*.jar")) {
      files.forEach(jars::add);
    } catch (IOException e) {
      throw new PluginException(
          "cannot read the plugin directory '" + directory + "': " + FileFailure.describe(e));
    }
    jars.sort(null); // The order must be the same on every file system.
    return jars;
  }

  private static URL url(Path jar) {
    try {
      return jar.toUri().toURL();
    } catch (IOException e) {
      throw new PluginException("'" + jar + "' cannot be read", e);
    }
  }

  /**
   * A class loader that loads the SPI from the server, and all other classes from the plugin jars
   * or the JDK.
   */
  private static final class PluginClasses extends URLClassLoader {
    PluginClasses(URL[] jars) {
      super("plugins", jars, ClassLoader.getPlatformClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (name.startsWith(SHARED)) {
        return Plugin.class.getClassLoader().loadClass(name);
      }
      return super.loadClass(name, resolve);
    }
  }
}
