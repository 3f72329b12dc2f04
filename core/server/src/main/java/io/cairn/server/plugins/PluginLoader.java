// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.plugins;

import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.storage.files.NativeLibrary;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Driver;
import java.sql.DriverManager;
import java.util.Enumeration;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * The class loader of one or more plugins. It looks in the server for the SPI. For other classes it
 * looks in the JDK, then in its own jars, and then in the jars that all drop-ins share.
 *
 * <p>A loader stays open until the process exits, because a plugin's threads may outlive a member.
 */
final class PluginLoader extends URLClassLoader {
  static final String SERVICES = "META-INF/services/";

  static {
    registerAsParallelCapable();
  }

  private final @Nullable PluginLoader shared;

  PluginLoader(Path place, List<Path> jars, @Nullable PluginLoader shared) {
    super(
        "plugin " + place.getFileName(),
        jars.stream().map(PluginLoader::url).toArray(URL[]::new),
        getPlatformClassLoader());
    this.shared = shared;
  }

  /** Whether plugins get a class from the server: the SPI, and what Cairn's own plugins share. */
  static boolean isProvided(String className) {
    return className.startsWith("io.cairn.spi.") || className.startsWith("io.cairn.internal.");
  }

  /** Creates the plugins that one of this loader's jars lists. */
  List<Plugin> listedIn(Path jar) {
    try (URLClassLoader one =
        new URLClassLoader(new URL[] {url(jar)}, this) {
          @Override
          public Enumeration<URL> getResources(String name) throws IOException {
            return findResources(name);
          }
        }) {
      ContextSwitch calls = new ContextSwitch(this);
      return ContextSwitch.with(this, () -> Plugins.find(one)).stream()
          .map(plugin -> calls.around(plugin, jar.toString()))
          .toList();
    } catch (IOException | ServiceConfigurationError | RuntimeException | LinkageError e) {
      throw new PluginException("the plugins in '" + jar + "' cannot be loaded", e);
    }
  }

  /**
   * Registers the JDBC drivers in this loader's jars. {@link DriverManager} searches for drivers
   * only once in a process. It gives each caller only the drivers that the caller's loader can see.
   */
  void registerDrivers() {
    if (super.findResource(SERVICES + "java.sql.Driver") != null) {
      // The one search must find the drivers of the server, or of the application that embeds it.
      var _ = DriverManager.getDrivers();
      // A driver registers itself when its class is initialized.
      var _ =
          ContextSwitch.with(
              this,
              () ->
                  ServiceLoader.load(Driver.class).stream()
                      .map(ServiceLoader.Provider::get)
                      .toList());
    }
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (isProvided(name)) {
      return Plugin.class.getClassLoader().loadClass(name);
    }
    try {
      return super.loadClass(name, resolve);
    } catch (ClassNotFoundException e) {
      if (shared == null) {
        throw e;
      }
      return shared.loadClass(name);
    }
  }

  /**
   * Keeps a plugin from loading a native library of the server. A file can belong to only one class
   * loader, and the server may not have loaded it yet.
   */
  @Override
  protected @Nullable String findLibrary(String name) {
    String file = System.mapLibraryName(name);
    Path servers =
        NativeLibrary.findInstalled(file)
            .filter(path -> path.endsWith("lib/native/" + file))
            .orElse(null);
    if (servers == null) {
      return null;
    }
    try {
      if (bundles(file)) {
        // Libraries unpack their own version after this error.
        throw new UnsatisfiedLinkError("'" + servers + "' belongs to the server");
      }
      Path copy = Files.createTempFile("cairn-", "-" + file);
      copy.toFile().deleteOnExit();
      try (OutputStream out = Files.newOutputStream(copy)) {
        Files.copy(servers, out);
      }
      return copy.toAbsolutePath().toString();
    } catch (IOException e) {
      throw new PluginException("'" + servers + "' cannot be copied for the " + getName(), e);
    }
  }

  private boolean bundles(String file) throws IOException {
    for (URL url : getURLs()) {
      try (var jar = new ZipFile(Path.of(URI.create(url.toString())).toFile())) {
        if (jar.stream().anyMatch(entry -> entry.getName().endsWith(file))) {
          return true;
        }
      }
    }
    return shared != null && shared.bundles(file);
  }

  @Override
  public @Nullable URL findResource(String name) {
    return shared != null && lacks(name) ? shared.findResource(name) : super.findResource(name);
  }

  @Override
  public Enumeration<URL> findResources(String name) throws IOException {
    return shared != null && lacks(name) ? shared.findResources(name) : super.findResources(name);
  }

  private boolean lacks(String resource) {
    // The providers in shared jars cannot implement this loader's own copy of a service.
    return super.findResource(resource) == null
        && (!resource.startsWith(SERVICES)
            || lacks(resource.substring(SERVICES.length()).replace('.', '/') + ".class"));
  }

  private static URL url(Path jar) {
    try {
      return jar.toUri().toURL();
    } catch (IOException e) {
      throw new PluginException("'" + jar + "' cannot be read", e);
    }
  }
}
