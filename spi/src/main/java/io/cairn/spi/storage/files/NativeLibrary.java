// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.storage.files;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLConnection;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * Finds a backend's native library. The library is either installed on {@code java.library.path},
 * or unpacked once from a jar into a directory of the member. The backend itself loads the library.
 *
 * <p><b>Threads.</b> Any, and any number of processes. <b>Blocking.</b> May block on I/O.
 */
public final class NativeLibrary {
  private NativeLibrary() {}

  /**
   * Searches the directories of {@code java.library.path} in order, and returns the first file with
   * this name.
   */
  public static Optional<Path> findInstalled(String name) {
    for (String directory :
        System.getProperty("java.library.path", "").split(File.pathSeparator, -1)) {
      if (!directory.isEmpty() && Files.isRegularFile(Path.of(directory, name))) {
        return Optional.of(Path.of(directory, name).toAbsolutePath());
      }
    }
    return Optional.empty();
  }

  /**
   * Unpacks a library, unless it is unpacked already. Each release gets a separate directory.
   *
   * @param packed the library, usually in a jar
   * @param natives the directory for all native libraries, created if it does not exist
   * @param product the name prefix of each release's directory
   * @param name the name of the file
   * @return the file, complete and durable
   * @throws IOException naming the file that cannot be read or written
   */
  public static Path unpacked(URL packed, Path natives, String product, String name)
      throws IOException {
    URLConnection connection = packed.openConnection();
    long bytes = connection.getContentLengthLong();
    // The directory name includes a checksum, so that each release of the library gets its own
    // directory.
    long checksum = connection instanceof JarURLConnection jar ? jar.getJarEntry().getCrc() : bytes;
    Path directory =
        Files.createDirectories(natives.resolve(product + "-" + Long.toHexString(checksum)))
            .toAbsolutePath();
    Path library = directory.resolve(name);
    if (!Files.isRegularFile(library) || (bytes >= 0 && Files.size(library) != bytes)) {
      unpack(connection, directory, library);
    }
    return library;
  }

  /**
   * Unpacks the library into a temporary file, syncs the file, and renames it. Otherwise a power
   * cut could leave an incomplete library, and every later start would fail with an obscure load
   * error.
   */
  private static void unpack(URLConnection connection, Path directory, Path library)
      throws IOException {
    Path incomplete =
        Files.createTempFile(directory, library.getFileName().toString(), ".incomplete");
    try (InputStream in = connection.getInputStream()) {
      Files.copy(in, incomplete, StandardCopyOption.REPLACE_EXISTING);
      sync(incomplete, StandardOpenOption.WRITE);
      Files.move(incomplete, library, StandardCopyOption.ATOMIC_MOVE);
      sync(directory, StandardOpenOption.READ);
    } finally {
      Files.deleteIfExists(incomplete);
    }
  }

  private static void sync(Path path, StandardOpenOption access) throws IOException {
    try (FileChannel file = FileChannel.open(path, access)) {
      file.force(true);
    }
  }
}
