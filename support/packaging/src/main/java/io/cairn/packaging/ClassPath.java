// SPDX-License-Identifier: Apache-2.0
package io.cairn.packaging;

import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Fills the directory {@code lib} with the jars of a distribution.
 *
 * <p>Jars are copied unchanged, except for the few that carry native libraries for many platforms.
 * The native library for this platform is moved to {@code lib/native}, and those for other
 * platforms are dropped.
 */
final class ClassPath {
  /**
   * The jar that the launch scripts pass to the JVM. It holds only a manifest that lists the other
   * jars in order.
   */
  static final String INDEX = "cairn.jar";

  /**
   * The libraries whose native code is moved out of their jars. These libraries can load the code
   * from {@code java.library.path}. Other libraries might look for native code only in their jars.
   */
  private static final Set<String> TRIMMED =
      Set.of(
          "com.github.jnr:jffi",
          "io.netty:netty-transport-native-epoll",
          "org.lmdbjava:native",
          "org.rocksdb:rocksdbjni",
          "org.xerial:sqlite-jdbc");

  private static final Pattern NATIVE = Pattern.compile(".*\\.(so|a|jnilib|dylib|dll)");

  private ClassPath() {}

  /** Writes the jars, their index and the native libraries. */
  static void write(List<Library> libraries, Architecture architecture, Path lib)
      throws IOException {
    Path natives = Files.createDirectories(lib.resolve("native"));
    Map<String, String> owners = new HashMap<>();
    StringJoiner order = new StringJoiner(" ");
    for (Library library : libraries) {
      String name = library.fileName();
      String owner = owners.put(name, library.key());
      if (owner != null) {
        throw new IOException(
            "%s and %s both have the file name '%s'; exclude or rename one of them"
                .formatted(owner, library.key(), name));
      }
      if (TRIMMED.contains(library.key()) && hasNativeCode(library.jar())) {
        trim(library.jar(), lib.resolve(name), architecture, natives);
      } else {
        // Copy from a stream rather than a path. Otherwise the copy would inherit the permissions
        // of the jar in the local Maven repository.
        try (InputStream in = Files.newInputStream(library.jar())) {
          Files.copy(in, lib.resolve(name));
        }
      }
      order.add(URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20"));
    }
    Manifest manifest = new Manifest();
    Attributes attributes = manifest.getMainAttributes();
    attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
    attributes.put(Attributes.Name.MAIN_CLASS, "io.cairn.distribution.Main");
    attributes.put(Attributes.Name.CLASS_PATH, order.toString());
    attributes.putValue("Enable-Native-Access", "ALL-UNNAMED");
    new JarOutputStream(Files.newOutputStream(lib.resolve(INDEX)), manifest).close();
  }

  private static boolean hasNativeCode(Path jar) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      return zip.stream().anyMatch(entry -> NATIVE.matcher(entry.getName()).matches());
    }
  }

  private static void trim(Path jar, Path target, Architecture architecture, Path natives)
      throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile());
        ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(target))) {
      for (ZipEntry entry : zip.stream().toList()) {
        String name = entry.getName();
        try (InputStream in = zip.getInputStream(entry)) {
          if (architecture.nativeEntries().contains(name)) {
            Files.copy(in, natives.resolve(name.substring(name.lastIndexOf('/') + 1)));
          } else if (!NATIVE.matcher(name).matches()) {
            ZipEntry copy = new ZipEntry(name);
            copy.setTime(entry.getTime());
            out.putNextEntry(copy);
            in.transferTo(out);
          }
        }
      }
    }
  }
}
