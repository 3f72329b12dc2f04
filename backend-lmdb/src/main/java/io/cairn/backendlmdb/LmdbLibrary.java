// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendlmdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.files.NativeLibrary;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;
import org.lmdbjava.Meta;
import org.lmdbjava.TargetName;

/**
 * Loads the native libraries of LMDB and jffi. lmdbjava uses jffi to call LMDB. Each library is
 * first looked up on {@code java.library.path}, under the file name that it has in its jar. If the
 * library is not found, it is unpacked once into the member's native library directory. By default,
 * lmdbjava and jffi would unpack the libraries into the temporary directory at every start.
 */
final class LmdbLibrary {
  private static final String PACKED = "org/lmdbjava/native/";
  private static final String JFFI_PATH = "jffi.boot.library.path";

  private static boolean loaded;

  private LmdbLibrary() {}

  /** Loads the libraries unless they are already loaded. */
  static synchronized void load(Path nativeDirectory) {
    if (loaded) {
      return;
    }
    try {
      Optional<Path> installed = NativeLibrary.findInstalled(name());
      initialize(
          installed.isPresent() ? installed.get() : unpacked(nativeDirectory),
          jffi(nativeDirectory));
      loaded = true;
    } catch (IOException | LinkageError e) {
      throw new StorageException.Failed(
          "cannot load LMDB's native library, unpacked in '" + nativeDirectory + "': " + e, e);
    }
  }

  /**
   * Initializes the libraries. jffi cannot open a path with non-ASCII characters, so in that case
   * LMDB is loaded through a temporary symbolic link.
   */
  private static void initialize(Path lmdb, Path jffi) throws IOException {
    if (US_ASCII.newEncoder().canEncode(lmdb.toString())) {
      initializeFrom(lmdb, jffi);
      return;
    }
    Path directory = Files.createTempDirectory("cairn-lmdb-");
    Path link = directory.resolve(name());
    try {
      initializeFrom(Files.createSymbolicLink(link, lmdb), jffi);
    } finally {
      Files.deleteIfExists(link);
      Files.delete(directory);
    }
  }

  /**
   * Passes the library paths through system properties, which lmdbjava and jffi read only once.
   * Properties that the application has already set take precedence.
   */
  private static void initializeFrom(Path lmdb, Path jffi) {
    Properties system = System.getProperties();
    String lmdbPath = lmdb.toString();
    String jffiPath = String.valueOf(jffi.getParent());
    system.putIfAbsent(TargetName.LMDB_NATIVE_LIB_PROP, lmdbPath);
    system.putIfAbsent(JFFI_PATH, jffiPath);
    try {
      var _ = Meta.version();
    } finally {
      system.remove(TargetName.LMDB_NATIVE_LIB_PROP, lmdbPath);
      system.remove(JFFI_PATH, jffiPath);
    }
  }

  private static Path jffi(Path nativeDirectory) throws IOException {
    boolean mac = name().contains("macos");
    String name = mac ? "libjffi-1.2.jnilib" : "libjffi-1.2.so";
    Optional<Path> installed = NativeLibrary.findInstalled(name);
    if (installed.isPresent()) {
      return installed.get();
    }
    String platform = mac ? "Darwin" : name().substring(0, name().indexOf('-')) + "-Linux";
    URL packed = LmdbLibrary.class.getClassLoader().getResource("jni/" + platform + "/" + name);
    if (packed == null) {
      throw new IOException("the class path has no library '" + name + "' for " + platform);
    }
    return NativeLibrary.unpacked(packed, nativeDirectory, "jffi", name);
  }

  /** Unpacks the library if necessary, and returns its path. */
  static Path unpacked(Path nativeDirectory) throws IOException {
    String name = name();
    URL packed = LmdbLibrary.class.getClassLoader().getResource(PACKED + name);
    if (packed == null) {
      throw new IOException("LMDB's native libraries do not include '" + name + "'");
    }
    return NativeLibrary.unpacked(packed, nativeDirectory, "lmdb", name);
  }

  /**
   * Whether this process uses musl as its C library. Finding musl's loader on disk is not enough,
   * because a system with another C library may have musl installed just for building programs.
   *
   * @param maps the files that the process has mapped
   */
  static boolean runsOnMusl(Path loader, Path maps) throws IOException {
    return Files.exists(loader)
        && Files.readString(maps, ISO_8859_1).contains(String.valueOf(loader.getFileName()));
  }

  /** Returns the file name that this platform's library has in the jar. */
  private static String name() throws IOException {
    String system = System.getProperty("os.name", "").toLowerCase(Locale.ROOT);
    String arch =
        switch (System.getProperty("os.arch", "")) {
          case "amd64", "x86_64" -> "x86_64";
          case "aarch64" -> "aarch64";
          default ->
              throw new IOException(
                  "LMDB has no library for the processor '" + System.getProperty("os.arch") + "'");
        };
    if (system.startsWith("linux")) {
      boolean musl =
          runsOnMusl(Path.of("/lib/ld-musl-" + arch + ".so.1"), Path.of("/proc/self/maps"));
      return arch + (musl ? "-linux-musl.so" : "-linux-gnu.so");
    }
    if (system.startsWith("mac")) {
      return arch + "-macos-none.so";
    }
    // Other systems are not supported, because LMDB would create a file as large as its memory map,
    // which is 1 TiB.
    throw new IOException("the LMDB backend runs on Linux and macOS, not on '" + system + "'");
  }
}
