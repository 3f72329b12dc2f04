// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The resources that processes have used so far, as reported by Linux. */
public final class ProcessUsage {
  // The Linux kernel reports CPU time in ticks, at this many ticks per second.
  private static final double TICKS_PER_SECOND = 100;
  private static final String RESIDENT = "VmRSS:";
  private static final double KILOBYTES_PER_MEGABYTE = 1024;

  private ProcessUsage() {}

  /** The user and system CPU time of all {@code pids}, in seconds. */
  public static double cpuSeconds(List<Long> pids) throws IOException {
    double seconds = 0;
    for (long pid : pids) {
      String stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
      // Skip the process name, which is in parentheses and may contain spaces. The name is field 2
      // of the line, so fields[0] is field 3.
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      seconds += (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) / TICKS_PER_SECOND;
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
