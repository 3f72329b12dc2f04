// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.process;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Restarts this process with the same command line, using execv(3). For the data directory, this is
 * equivalent to a crash and a new start. A supervisor does not notice the restart, because the
 * process ID does not change.
 */
public final class ProcessRestart {
  private static final Path SELF = Path.of("/proc/self");
  private static final int F_SETFD = 2;
  private static final int FD_CLOEXEC = 1;
  private static final int STANDARD_ERROR = 2;

  private ProcessRestart() {}

  /**
   * Restarts the process, and never returns normally.
   *
   * @throws IOException if that is not possible, as on systems other than Linux
   */
  @SuppressWarnings("restricted") // The launcher enables native access.
  public static synchronized void run() throws IOException {
    String program = SELF.resolve("exe").toRealPath().toString();
    byte[] commandLine = Files.readAllBytes(SELF.resolve("cmdline"));
    Linker linker = Linker.nativeLinker();
    MethodHandle fcntl =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("fcntl"),
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT),
            Linker.Option.firstVariadicArg(2));
    MethodHandle execv =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("execv"),
            FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS));
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment path = arena.allocateFrom(program);
      MemorySegment arguments = arguments(commandLine, arena);
      // Mark the descriptors close-on-exec. The JDK would otherwise leave sockets and locked files
      // open across exec.
      for (int descriptor : descriptors()) {
        var _ = (int) fcntl.invokeExact(descriptor, F_SETFD, FD_CLOEXEC);
      }
      var _ = (int) execv.invokeExact(path, arguments);
    } catch (Throwable e) {
      throw new IOException("cannot execute '" + program + "': " + e, e);
    }
    throw new IOException("cannot execute '" + program + "'");
  }

  /** Converts a sequence of zero-terminated strings to a null-terminated array of pointers. */
  private static MemorySegment arguments(byte[] commandLine, Arena arena) {
    MemorySegment text = arena.allocateFrom(JAVA_BYTE, commandLine);
    MemorySegment pointers = arena.allocate(ADDRESS, commandLine.length + 1L);
    int count = 0;
    for (int at = 0; at < commandLine.length; at++) {
      if (at == 0 || commandLine[at - 1] == 0) {
        pointers.setAtIndex(ADDRESS, count++, text.asSlice(at));
      }
    }
    return pointers;
  }

  private static int[] descriptors() throws IOException {
    try (Stream<Path> open = Files.list(SELF.resolve("fd"))) {
      return open.mapToInt(link -> Integer.parseInt(link.getFileName().toString()))
          .filter(descriptor -> descriptor > STANDARD_ERROR)
          .toArray();
    }
  }
}
