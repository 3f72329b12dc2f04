// SPDX-License-Identifier: Apache-2.0
package io.cairn.packaging;

import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Fills the directory {@code lib} with the jars of a distribution.
 *
 * <p>Jars are copied unchanged, except for the few that carry native libraries for many platforms.
 * The native library for this platform is moved to {@code lib/native}, and those for other
 * platforms are dropped. For an xz archive, Cairn's own jars are not compressed, because xz then
 * packs them into half the size. A few jars lose a {@link CacheObstacle}.
 */
final class ClassPath {
  /**
   * The jar that the launch scripts pass to the JVM. Its manifest lists the other jars in order. In
   * a custom distribution, it also holds that distribution's name.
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

  private static final String IDENTITY = "io/cairn/environment/distribution.txt";

  private static final Pattern NATIVE = Pattern.compile(".*\\.(so|a|jnilib|dylib|dll)");

  private ClassPath() {}

  /** Writes the server's jars, their index and the native libraries. */
  static void write(Recipe recipe, Path lib) throws IOException {
    List<Library> libraries = recipe.libraries();
    requireDistinctNames(libraries);
    Path natives = Files.createDirectories(lib.resolve("native"));
    // Oracle's JDK takes ciphers only from signed jars, and encrypted keys need BouncyCastle's.
    boolean needsSignatures = RuntimeImage.of(recipe).vendor().startsWith("Oracle");
    for (Library library : libraries) {
      Optional<CacheObstacle> obstacle =
          CacheObstacle.in(library)
              .filter(found -> found != CacheObstacle.SIGNATURE || !needsSignatures);
      if (recipe.architecture().isPresent() && obstacle.isPresent()) {
        remove(obstacle.get(), library.jar(), lib.resolve(library.fileName()));
      } else if (recipe.architecture().isPresent()
          && TRIMMED.contains(library.key())
          && hasNativeCode(library.jar())) {
        trim(library.jar(), lib.resolve(library.fileName()), recipe.architecture().get(), natives);
      } else if (recipe.format() == Recipe.Format.XZ
          && library.group().equals(Dependencies.CAIRN)) {
        inflate(library.jar(), lib.resolve(library.fileName()));
      } else {
        copy(library, lib);
      }
    }
    writeIndex(
        libraries.stream().map(ClassPath::url).toList(),
        Map.of("Main-Class", "io.cairn.distribution.Main"),
        recipe.isCustom()
            ? Map.of(IDENTITY, recipe.name() + " " + recipe.project().version())
            : Map.of(),
        lib.resolve(INDEX));
  }

  /** Replaces {@code directory} with one that holds a plugin's jars. */
  static void writePlugin(List<Library> libraries, Path directory) throws IOException {
    requireDistinctNames(libraries);
    FileTrees.delete(directory);
    for (Library library : libraries) {
      copy(library, directory);
    }
  }

  /** Writes the index of each tool into {@code lib/tools}, with the jars that the server lacks. */
  static void writeTools(Recipe recipe, Path lib) throws IOException {
    Path tools = lib.resolve("tools");
    for (Map.Entry<String, List<Library>> tool : recipe.tools().entrySet()) {
      List<String> urls = new ArrayList<>();
      for (Library library : tool.getValue()) {
        if (recipe.libraries().contains(library)) {
          urls.add("../" + url(library));
        } else {
          copy(library, tools);
          urls.add(url(library));
        }
      }
      writeIndex(urls, Map.of(), Map.of(), tools.resolve(tool.getKey() + ".jar"));
    }
  }

  private static void requireDistinctNames(List<Library> libraries) throws IOException {
    Map<String, String> owners = new HashMap<>();
    for (Library library : libraries) {
      String owner = owners.put(library.fileName(), library.key());
      if (owner != null) {
        throw new IOException(
            "%s and %s both have the file name '%s'; exclude or rename one of them"
                .formatted(owner, library.key(), library.fileName()));
      }
    }
  }

  private static void copy(Library library, Path directory) throws IOException {
    // Copy from a stream rather than a path. Otherwise the copy would inherit the permissions
    // of the jar in the local Maven repository.
    try (InputStream in = Files.newInputStream(library.jar())) {
      Files.copy(
          in,
          Files.createDirectories(directory).resolve(library.fileName()),
          StandardCopyOption.REPLACE_EXISTING);
    }
  }

  private static String url(Library library) {
    return URLEncoder.encode(library.fileName(), StandardCharsets.UTF_8).replace("+", "%20");
  }

  private static void writeIndex(
      List<String> urls, Map<String, String> more, Map<String, String> resources, Path file)
      throws IOException {
    Manifest manifest = new Manifest();
    Attributes attributes = manifest.getMainAttributes();
    attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
    more.forEach(attributes::putValue);
    attributes.put(Attributes.Name.CLASS_PATH, String.join(" ", urls));
    attributes.putValue("Enable-Native-Access", "ALL-UNNAMED");
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(file), manifest)) {
      for (Map.Entry<String, String> resource : resources.entrySet()) {
        out.putNextEntry(new ZipEntry(resource.getKey()));
        out.write(resource.getValue().getBytes(StandardCharsets.UTF_8));
      }
    }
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
            copyEntry(entry, in, out);
          }
        }
      }
    }
  }

  private static void remove(CacheObstacle obstacle, Path jar, Path target) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile());
        ZipOutputStream out =
            new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(target)))) {
      for (ZipEntry entry : zip.stream().toList()) {
        try (InputStream in = zip.getInputStream(entry)) {
          Optional<byte[]> kept = obstacle.removeFrom(entry.getName(), in.readAllBytes());
          if (kept.isPresent()) {
            copyEntry(entry, new ByteArrayInputStream(kept.get()), out);
          }
        }
      }
    }
  }

  private static void inflate(Path jar, Path target) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile());
        ZipOutputStream out =
            new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(target)))) {
      out.setLevel(Deflater.NO_COMPRESSION);
      for (ZipEntry entry : zip.stream().toList()) {
        try (InputStream in = zip.getInputStream(entry)) {
          copyEntry(entry, in, out);
        }
      }
    }
  }

  private static void copyEntry(ZipEntry entry, InputStream in, ZipOutputStream out)
      throws IOException {
    ZipEntry copy = new ZipEntry(entry.getName());
    copy.setTime(entry.getTime());
    out.putNextEntry(copy);
    in.transferTo(out);
  }
}
