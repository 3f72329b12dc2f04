// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import static io.cairn.spi.environment.EventLog.field;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cairn.spi.environment.EventLog;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Keeps the two threads that run a pause of the garbage collector on one processor.
 *
 * <p>The JVM's own thread and G1's only worker hand over to each other about ten times in a pause,
 * and never run at the same time. Linux wakes each on the other processor, because that one is
 * idle. An idle processor of a virtual machine first has to be scheduled by its host, which takes
 * milliseconds if the host is busy. On one processor a handoff is a context switch.
 */
final class CollectorAffinity {
  /** Set by the launcher when it gives the collector a single worker. */
  private static final String WANTED = "io.cairn.distribution.pinCollector";

  private static final Set<String> THREADS = Set.of("VM Thread", "GC Thread#0");

  /** The index of "processor" in a thread's {@code stat}, among the fields after its name. */
  private static final int PROCESSOR_FIELD = 36;

  private CollectorAffinity() {}

  /** Pins the threads if the launcher requests it. The server also works without pinning. */
  static void pinIfWanted(EventLog log) {
    if (!Boolean.getBoolean(WANTED)) {
      return;
    }
    try {
      int processor = currentProcessor();
      for (int thread : collectorThreads()) {
        setAffinity(thread, processor);
      }
    } catch (IOException e) {
      log.info(
          "cannot pin the garbage collector to one processor; its pauses may be longer",
          field("error", e.toString()));
    }
  }

  /**
   * Returns the current CPU. The process is allowed to use it, and members on one machine tend to
   * get different ones.
   */
  private static int currentProcessor() throws IOException {
    String stat = Files.readString(Path.of("/proc/thread-self/stat"), ISO_8859_1);
    return Integer.parseInt(
        stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[PROCESSOR_FIELD]);
  }

  private static List<Integer> collectorThreads() throws IOException {
    List<Integer> found = new ArrayList<>();
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/self/task"))) {
      for (Path thread : threads) {
        if (THREADS.contains(Files.readString(thread.resolve("comm"), ISO_8859_1).strip())) {
          found.add(Integer.valueOf(String.valueOf(thread.getFileName())));
          if (found.size() == THREADS.size()) {
            return found; // These threads are among the first. Later threads may exit while they
            // are being read.
          }
        }
      }
    }
    throw new IOException("the JVM does not have the threads 'VM Thread' and 'GC Thread#0'");
  }

  @SuppressWarnings("restricted") // The launcher permits native access, for the storage engines.
  private static void setAffinity(int thread, int processor) throws IOException {
    Linker linker = Linker.nativeLinker();
    MethodHandle function =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("sched_setaffinity"),
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS));
    int result;
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment mask = arena.allocate(JAVA_LONG, processor / Long.SIZE + 1);
      mask.setAtIndex(JAVA_LONG, processor / Long.SIZE, 1L << (processor % Long.SIZE));
      result = (int) function.invokeExact(thread, mask.byteSize(), mask);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call sched_setaffinity", e);
    }
    if (result != 0) {
      throw new IOException("the system refused sched_setaffinity");
    }
  }
}
