// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.storage.StorageBackend;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.Driver;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/**
 * The class path specified by a kit's {@code --jar} options.
 *
 * @param paths jars and directories of classes, in order
 */
public record SubjectJars(List<Path> paths) {
  /** The help line that describes the {@code --jar} option. */
  public static final String OPTION_LINE =
      "--jar PATH       a jar, or a directory of jars or classes; repeat it for each library";

  /** Copies the list. */
  public SubjectJars {
    paths = List.copyOf(paths);
  }

  /**
   * Resolves jars, directories of jars and directories of classes.
   *
   * @throws CannotRunException if a path cannot be read or holds no code
   */
  public static SubjectJars of(List<String> places) throws CannotRunException {
    Set<Path> paths = new LinkedHashSet<>();
    for (String place : places) {
      Path path = Path.of(place).toAbsolutePath().normalize();
      if (!Files.isReadable(path)) {
        throw new CannotRunException("cannot read '" + path + "'");
      }
      paths.addAll(Files.isDirectory(path) ? inDirectory(path) : List.of(requireJar(path)));
    }
    return new SubjectJars(List.copyOf(paths));
  }

  /**
   * A class loader that exposes the JDK, the SPI and these paths, as the server's plugin loader
   * does.
   */
  public ClassLoader pluginLoader() throws CannotRunException {
    return new PluginClasses(urls());
  }

  /**
   * Finds the backends that a loader lists, as plugins or as storage backends, as the server does.
   */
  public static List<ServiceLoader.Provider<? extends Plugin>> backendsOf(ClassLoader loader) {
    Map<Class<?>, ServiceLoader.Provider<? extends Plugin>> found = new LinkedHashMap<>();
    for (Class<? extends Plugin> service : List.of(StorageBackend.class, Plugin.class)) {
      ServiceLoader.load(service, loader).stream()
          .filter(listed -> StorageBackend.class.isAssignableFrom(listed.type()))
          .forEach(listed -> found.putIfAbsent(listed.type(), listed));
    }
    return List.copyOf(found.values());
  }

  /**
   * Makes a plugin's loader the context loader of this thread and registers its JDBC drivers, as
   * the server does.
   */
  public static void enter(ClassLoader loader) {
    Thread.currentThread().setContextClassLoader(loader);
    // A driver registers itself when its class is initialized.
    ServiceLoader.load(Driver.class, loader).forEach(_ -> {});
  }

  URL[] urls() throws CannotRunException {
    URL[] urls = new URL[paths.size()];
    for (int i = 0; i < urls.length; i++) {
      try {
        urls[i] = paths.get(i).toUri().toURL();
      } catch (MalformedURLException e) {
        throw new CannotRunException("cannot read '" + paths.get(i) + "'", e);
      }
    }
    return urls;
  }

  /**
   * Computes the SHA-256 checksum of each path, for inclusion in a report. The checksum of a
   * directory covers the relative names and the contents of its files.
   */
  public Map<String, String> checksums() throws CannotRunException {
    Map<String, String> checksums = new LinkedHashMap<>();
    for (Path path : paths) {
      try {
        checksums.merge(
            "SHA-256 of " + path.getFileName(),
            checksum(path),
            (first, next) -> first + ", " + next);
      } catch (IOException | NoSuchAlgorithmException e) {
        throw new CannotRunException("cannot compute the checksum of '" + path + "': " + e, e);
      }
    }
    return checksums;
  }

  private static String checksum(Path path) throws IOException, NoSuchAlgorithmException {
    MessageDigest digest = MessageDigest.getInstance("SHA-256");
    try (OutputStream sink = new DigestOutputStream(OutputStream.nullOutputStream(), digest)) {
      for (Path file : files(path)) {
        if (!file.equals(path)) {
          sink.write((path.relativize(file) + "\0").getBytes(StandardCharsets.UTF_8));
        }
        Files.copy(file, sink);
      }
    }
    return HexFormat.of().formatHex(digest.digest());
  }

  private static Path requireJar(Path path) throws CannotRunException {
    try (var _ = new JarFile(path.toFile())) {
      return path;
    } catch (IOException e) {
      throw new CannotRunException("'" + path + "' is not a jar: " + e.getMessage(), e);
    }
  }

  private static List<Path> inDirectory(Path directory) throws CannotRunException {
    List<Path> files;
    try {
      files = files(directory);
    } catch (IOException e) {
      throw new CannotRunException("cannot read the directory '" + directory + "': " + e, e);
    }
    List<Path> found = new ArrayList<>();
    if (files.stream().anyMatch(file -> file.toString().endsWith(".class"))) {
      found.add(directory);
    }
    for (Path file : files) {
      if (directory.equals(file.getParent()) && file.toString().endsWith(".jar")) {
        found.add(requireJar(file));
      }
    }
    if (found.isEmpty()) {
      throw new CannotRunException("the directory '" + directory + "' has no jars and no classes");
    }
    return found;
  }

  private static List<Path> files(Path root) throws IOException {
    try (Stream<Path> walk = Files.walk(root, FileVisitOption.FOLLOW_LINKS)) {
      return walk.filter(Files::isRegularFile).sorted().toList();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /**
   * Loads what a server would provide from the kit's class loader, and all other classes from the
   * jars or the JDK.
   */
  private static final class PluginClasses extends URLClassLoader {
    PluginClasses(URL[] jars) {
      super("plugins", jars, ClassLoader.getPlatformClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (name.startsWith("io.cairn.spi.") || name.startsWith("io.cairn.internal.")) {
        return SubjectJars.class.getClassLoader().loadClass(name);
      }
      return super.loadClass(name, resolve);
    }
  }
}
