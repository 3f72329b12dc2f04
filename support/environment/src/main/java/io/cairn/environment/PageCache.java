// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Changes how Linux caches a file, with posix_fadvise(2).
 *
 * <p>Large writes and sequential reads leave a file in folios of up to 2 MiB, and a sync waits for
 * any write of the same folio that is in flight. Pages that are loaded on advice are separate
 * folios.
 */
final class PageCache {
  private static final int O_RDONLY_CLOEXEC = 0x80000;
  private static final int FADV_WILLNEED = 3;
  private static final int FADV_DONTNEED = 4;

  /** Linux truncates a request to the device's read-ahead, which is this size by default. */
  private static final long LOAD_BYTES = 128 << 10;

  /** A holder, so that other systems never look up these functions. */
  private static final class Libc {
    static final MethodHandle OPEN = link("open", ADDRESS, JAVA_INT);
    static final MethodHandle ADVISE =
        link("posix_fadvise", JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT);
    static final MethodHandle CLOSE = link("close", JAVA_INT);

    @SuppressWarnings("restricted") // Callers check isAccessible().
    private static MethodHandle link(String name, MemoryLayout... parameters) {
      Linker linker = Linker.nativeLinker();
      return linker.downcallHandle(
          linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(JAVA_INT, parameters));
    }
  }

  private PageCache() {}

  /** Whether the system is Linux, and the program permits native calls. */
  static boolean isAccessible() {
    return "Linux".equals(System.getProperty("os.name"))
        && PageCache.class.getModule().isNativeAccessEnabled();
  }

  /**
   * Drops the clean pages of a file and loads them again, so that a write of part of a page need
   * not wait for a read.
   */
  static void reloadInSmallPages(Path file) throws IOException {
    long size = Files.size(file);
    int error;
    try (Arena arena = Arena.ofConfined()) {
      int descriptor =
          (int) Libc.OPEN.invokeExact(arena.allocateFrom(file.toString()), O_RDONLY_CLOEXEC);
      // If the file was not opened, this call reports EBADF.
      error = (int) Libc.ADVISE.invokeExact(descriptor, 0L, size, FADV_DONTNEED);
      for (long at = 0; at < size && error == 0; at += LOAD_BYTES) {
        error = (int) Libc.ADVISE.invokeExact(descriptor, at, LOAD_BYTES, FADV_WILLNEED);
      }
      var _ = (int) Libc.CLOSE.invokeExact(descriptor);
    } catch (Throwable e) {
      throw new IOException("cannot call posix_fadvise for '" + file + "': " + e, e);
    }
    if (error != 0) {
      throw new IOException("posix_fadvise has failed for '" + file + "' with error " + error);
    }
  }
}
