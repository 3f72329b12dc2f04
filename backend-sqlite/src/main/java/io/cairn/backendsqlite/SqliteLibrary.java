// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendsqlite;

import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.files.NativeLibrary;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Path;
import java.util.Optional;
import org.sqlite.SQLiteJDBCLoader;
import org.sqlite.util.LibraryLoaderUtil;

/**
 * Loads the native library from {@code java.library.path}, or else unpacks it once into the
 * member's native library directory.
 *
 * <p>The driver's own loader would unpack it into the temporary directory at every start, and can
 * be configured only by system properties.
 */
final class SqliteLibrary {
  private static final String PATH_PROPERTY = "org.sqlite.lib.path";

  private static boolean loaded;

  private SqliteLibrary() {}

  /** Loads the library unless it is already loaded. */
  static synchronized void load(Path nativeDirectory) {
    if (loaded) {
      return;
    }
    boolean setsPath = System.getProperty(PATH_PROPERTY) == null;
    try {
      if (setsPath) {
        Optional<Path> installed =
            NativeLibrary.findInstalled(LibraryLoaderUtil.getNativeLibName());
        Path library = installed.isPresent() ? installed.get() : unpacked(nativeDirectory);
        System.setProperty(PATH_PROPERTY, String.valueOf(library.getParent()));
      }
      if (!SQLiteJDBCLoader.initialize()) {
        throw new IOException("the driver found the library, but did not load it");
      }
      loaded = true;
    } catch (Exception e) { // The driver declares no narrower exception.
      throw new StorageException.Failed(
          "cannot load SQLite's native library, unpacked in '"
              + nativeDirectory
              + "': "
              + e.getMessage(),
          e);
    } finally {
      // Clear the property, so that it does not affect another copy of the driver in an embedding
      // application.
      if (setsPath) {
        System.clearProperty(PATH_PROPERTY);
      }
    }
  }

  /** Unpacks the library if necessary, and returns its path. */
  static Path unpacked(Path nativeDirectory) throws IOException {
    String name = LibraryLoaderUtil.getNativeLibName();
    String packedName = LibraryLoaderUtil.getNativeLibResourcePath() + "/" + name;
    URL packed = SQLiteJDBCLoader.class.getResource(packedName);
    if (packed == null) {
      throw new IOException("SQLite has no library '" + packedName + "' for this platform");
    }
    return NativeLibrary.unpacked(packed, nativeDirectory, "sqlite", name);
  }
}
