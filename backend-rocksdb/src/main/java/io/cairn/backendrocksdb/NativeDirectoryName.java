// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendrocksdb;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.spi.storage.StorageException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A path to a directory that can safely be passed to RocksDB.
 *
 * <p>RocksDB's binding passes paths in JNI's modified UTF-8. That encoding differs from the file
 * system's encoding for characters above U+FFFF, and for all non-ASCII characters if the locale is
 * not UTF-8. If a path has such characters, this class keeps the directory open and uses the path
 * of its descriptor in {@code /proc} instead. A symbolic link is not used, because it would have to
 * be created in a writable directory with a safe path. A container may have no such directory.
 */
final class NativeDirectoryName implements AutoCloseable {
  private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

  private final String text;

  /** The C library's handle of the open directory; null if the path itself is used. */
  private final @Nullable MemorySegment handle;

  private NativeDirectoryName(String text, @Nullable MemorySegment handle) {
    this.text = text;
    this.handle = handle;
  }

  /**
   * Returns a path through which RocksDB can access {@code directory}. The directory must exist.
   * The path is valid until the returned object is closed.
   */
  static NativeDirectoryName open(Path directory) {
    String path = directory.toString();
    byte[] bytes = path.getBytes(Charset.forName(System.getProperty("sun.jnu.encoding"), UTF_8));
    if (path.codePoints().allMatch(Character::isBmpCodePoint)
        && Arrays.equals(bytes, path.getBytes(UTF_8))) {
      return new NativeDirectoryName(path, null);
    }
    MemorySegment handle;
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment name = arena.allocateFrom(JAVA_BYTE, Arrays.copyOf(bytes, bytes.length + 1));
      handle =
          Files.isDirectory(DESCRIPTORS)
              ? (MemorySegment) call("opendir", ADDRESS, name)
              : MemorySegment.NULL;
    }
    if (handle.address() == 0) {
      throw new StorageException.Failed(
          "RocksDB does not support the characters in '" + directory + "'; use an ASCII path",
          new IOException("cannot open the directory through " + DESCRIPTORS));
    }
    return new NativeDirectoryName(DESCRIPTORS + "/" + call("dirfd", JAVA_INT, handle), handle);
  }

  String text() {
    return text;
  }

  @Override
  public void close() {
    if (handle != null) {
      var _ = call("closedir", JAVA_INT, handle);
    }
  }

  @SuppressWarnings("restricted") // Native access is enabled for RocksDB's own library.
  private static Object call(String function, MemoryLayout result, MemorySegment argument) {
    Linker linker = Linker.nativeLinker();
    try {
      return linker
          .downcallHandle(
              linker.defaultLookup().findOrThrow(function), FunctionDescriptor.of(result, ADDRESS))
          .invoke(argument);
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the C library's '" + function + "'", e);
    }
  }
}
