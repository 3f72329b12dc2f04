// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The resources that processes have used so far. Only Linux reports the memory. */
public final class ProcessUsage {
  private static final String RESIDENT = "VmRSS:";
  private static final double KILOBYTES_PER_MEGABYTE = 1024;

  private ProcessUsage() {}

  /** The user and system CPU time of all {@code pids}, in seconds. */
  public static double cpuSeconds(List<Long> pids) throws IOException {
    double seconds = 0;
    for (long pid : pids) {
      Duration used =
          ProcessHandle.of(pid)
              .flatMap(process -> process.info().totalCpuDuration())
              .orElseThrow(() -> new IOException("cannot read the CPU time of process " + pid));
      seconds += used.toNanos() / 1e9;
    }
    return seconds;
  }

  /** The resident memory of all {@code pids} in megabytes, including mapped files. */
  public static double residentMegabytes(List<Long> pids) throws IOException {
    double megabytes = 0;
    for (long pid : pids) {
      for (String line : Files.readAllLines(Path.of("/proc", Long.toString(pid), "status"))) {
        if (line.startsWith(RESIDENT)) {
          String kilobytes = line.substring(RESIDENT.length()).replace("kB", "").strip();
          megabytes += Long.parseLong(kilobytes) / KILOBYTES_PER_MEGABYTE;
        }
      }
    }
    return megabytes;
  }
}
