// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.fuzz;

import com.sun.management.ThreadMXBean;
import java.io.File;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.management.ManagementFactory;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The class that Jazzer calls. It passes each input to a target and bounds what the target
 * allocates.
 *
 * <p>A target is a class with two static methods: {@code List<byte[]> seeds()} generates the first
 * inputs, and {@code void check(byte[])} throws if the parser mishandles an input.
 */
public final class FuzzDriver {
  static final String TARGET_PROPERTY = "cairn.fuzz.target";

  /**
   * The property that holds the target's class path. Jazzer scans the JVM's own class path several
   * times. With all libraries on that path, the scans would take far longer than a default run.
   */
  static final String CLASS_PATH_PROPERTY = "cairn.fuzz.class-path";

  /** The directory of inputs, within the working directory. */
  static final String CORPUS = "corpus";

  /**
   * Inputs have at most 4 KiB, so only a parser that trusts a length or a count allocates this
   * much.
   */
  private static final long ALLOCATED_BYTES_MAX = 64 << 20;

  private static final ThreadMXBean THREADS =
      ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
  private static final ClassLoader CLASSES = targetClasses();
  private static final MethodHandle CHECK = find("check", void.class, byte[].class);

  private FuzzDriver() {}

  /** Writes the target's seeds into the corpus, before Jazzer reads it. */
  public static void fuzzerInitialize() throws Throwable {
    Thread.currentThread().setContextClassLoader(CLASSES);
    List<?> seeds = (List<?>) find("seeds", List.class).invoke();
    for (int i = 0; i < seeds.size(); i++) {
      Files.write(Path.of(CORPUS, "seed-" + i), (byte[]) seeds.get(i));
    }
  }

  /** Checks one input. */
  public static void fuzzerTestOneInput(byte[] input) throws Throwable {
    // Class loading and instrumentation also allocate memory, but only the first time an input
    // runs.
    if (allocatedBy(input) > ALLOCATED_BYTES_MAX) {
      long bytes = allocatedBy(input);
      if (bytes > ALLOCATED_BYTES_MAX) {
        throw new AssertionError(
            "expected at most %d allocated bytes, but found %d"
                .formatted(ALLOCATED_BYTES_MAX, bytes));
      }
    }
  }

  private static long allocatedBy(byte[] input) throws Throwable {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    CHECK.invokeExact(input);
    return THREADS.getCurrentThreadAllocatedBytes() - before;
  }

  private static ClassLoader targetClasses() {
    List<URL> entries = new ArrayList<>();
    for (String entry : System.getProperty(CLASS_PATH_PROPERTY).split(File.pathSeparator, -1)) {
      try {
        entries.add(Path.of(entry).toUri().toURL());
      } catch (MalformedURLException e) {
        throw new IllegalArgumentException("'" + entry + "' is not a class path entry", e);
      }
    }
    return new URLClassLoader(entries.toArray(URL[]::new));
  }

  private static MethodHandle find(String name, Class<?> result, Class<?>... parameters) {
    try {
      Class<?> target = CLASSES.loadClass(System.getProperty(TARGET_PROPERTY));
      return MethodHandles.privateLookupIn(target, MethodHandles.lookup())
          .findStatic(target, name, MethodType.methodType(result, parameters));
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("the fuzz target has no method '" + name + "'", e);
    }
  }
}
