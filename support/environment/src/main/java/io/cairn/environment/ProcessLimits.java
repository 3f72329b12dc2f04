// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;

/** The limits that the operating system sets for this process. */
public final class ProcessLimits {
  private static final Path LIMITS = Path.of("/proc/self/limits");
  private static final String OPEN_FILES = "Max open files";
  private static final String UNLIMITED = "unlimited";

  private ProcessLimits() {}

  /**
   * How many files may be open at once, including sockets and libraries; {@link Long#MAX_VALUE} if
   * the system does not report it.
   */
  public static long openFiles() {
    return openFiles(LIMITS);
  }

  /** The file comes first, because the JDK's bean is slow to load. */
  static long openFiles(Path limits) {
    try {
      return openFiles(Files.readAllLines(limits));
    } catch (IOException _) {
      long limit =
          ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
              ? system.getMaxFileDescriptorCount()
              : -1;
      return limit < 0 ? Long.MAX_VALUE : limit;
    }
  }

  /** Parses the soft limit on open files, which precedes the hard limit on the same line. */
  static long openFiles(List<String> limits) {
    for (String line : limits) {
      if (line.startsWith(OPEN_FILES)) {
        String inForce = line.substring(OPEN_FILES.length()).strip().split("\\s+", 2)[0];
        return inForce.equals(UNLIMITED) ? Long.MAX_VALUE : Long.parseLong(inForce);
      }
    }
    return Long.MAX_VALUE;
  }

  /**
   * Starts {@code count} temporary threads to check that the system allows that many. Without this
   * check, a native library could fail to start a thread, and would then terminate the process
   * without a message.
   *
   * @throws IllegalStateException with advice, if the system does not allow that many threads
   */
  public static void requireThreads(int count) {
    requireThreads(count, Thread.ofPlatform().daemon().factory());
  }

  static void requireThreads(int count, ThreadFactory factory) {
    CountDownLatch enough = new CountDownLatch(1);
    List<Thread> started = new ArrayList<>();
    try {
      while (started.size() < count) {
        Thread thread = factory.newThread(() -> await(enough));
        thread.start();
        started.add(thread);
      }
    } catch (OutOfMemoryError e) {
      throw new IllegalStateException(
          ("the system allows only %d more threads, but a member needs %d; raise "
                  + "TasksMax= in the systemd unit, ulimit -u, or the container's process limit")
              .formatted(started.size(), count),
          e);
    } finally {
      enough.countDown();
      started.forEach(ProcessLimits::join);
    }
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void join(Thread thread) {
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
