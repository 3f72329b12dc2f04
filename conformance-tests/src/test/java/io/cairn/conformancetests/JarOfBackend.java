// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import io.cairn.conformancetests.forwarding.ForwardingEngine;
import io.cairn.spi.plugin.Plugin;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds jars like those that the author of a backend would supply. */
public final class JarOfBackend {
  private static final List<String> PARTS =
      List.of("ChosenBackend", "Flaw", "Model", "TunedBackend", "Wrong");

  private JarOfBackend() {}

  /**
   * Writes a jar that contains the model backend with the named flaw, or without a flaw if the name
   * is null.
   */
  public static Path write(Path jar, @Nullable String flaw) throws IOException {
    return write(jar, flaw, ChosenBackend.class.getName());
  }

  /** Writes a jar of the model backend, with {@code listed} as the entry in the service file. */
  public static Path write(Path jar, @Nullable String flaw, String listed) throws IOException {
    try (OutputStream file = Files.newOutputStream(jar);
        JarOutputStream out = new JarOutputStream(file)) {
      add(out, "META-INF/services/" + Plugin.class.getName(), listed);
      if (flaw != null) {
        add(out, directory(ChosenBackend.class) + "/flaw", flaw);
      }
      addPackage(out, ChosenBackend.class, name -> PARTS.stream().anyMatch(name::startsWith));
      // Add the classes that faulty engines need. A jar contains all its dependencies except the
      // SPI.
      addPackage(out, ForwardingEngine.class, name -> true);
    }
    return jar;
  }

  /** Adds the non-test classes in the package of {@code sample} whose names match the predicate. */
  private static void addPackage(JarOutputStream out, Class<?> sample, Predicate<String> isWanted)
      throws IOException {
    String directory = directory(sample);
    try (Stream<Path> files = Files.list(classes(sample).resolve(directory))) {
      for (Path each : files.sorted().toList()) {
        String name = each.getFileName().toString();
        if (name.endsWith(".class") && !name.contains("Test") && isWanted.test(name)) {
          out.putNextEntry(new JarEntry(directory + "/" + name));
          Files.copy(each, out);
          out.closeEntry();
        }
      }
    }
  }

  private static String directory(Class<?> sample) {
    return sample.getPackageName().replace('.', '/');
  }

  private static Path classes(Class<?> sample) throws IOException {
    try {
      return Path.of(sample.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IOException("where is " + sample, e);
    }
  }

  private static void add(JarOutputStream out, String name, String content) throws IOException {
    out.putNextEntry(new JarEntry(name));
    out.write(content.getBytes(StandardCharsets.UTF_8));
    out.closeEntry();
  }
}
