// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;

/**
 * The memory of the machine, capped by the cgroup limits of this process. Containers and systemd
 * units set such limits.
 *
 * @param totalBytes the smallest limit; 0 if the system does not report its memory
 * @param availableBytes the memory that can be used before any limit is reached; cached files count
 *     as available, because the system drops them
 */
public record SystemMemory(long totalBytes, long availableBytes) {
  private static final SystemMemory UNKNOWN = new SystemMemory(0, 0);

  /** The file layout of one cgroup version. */
  private record Layout(String mount, List<String> limits, String usage, String statPrefix) {}

  private static final Layout VERSION_1 =
      new Layout(
          "sys/fs/cgroup/memory",
          List.of("memory.limit_in_bytes"),
          "memory.usage_in_bytes",
          "total_");

  private static final Layout VERSION_2 =
      new Layout("sys/fs/cgroup", List.of("memory.max", "memory.high"), "memory.current", "");

  /** Reads the current values from a few small system files. */
  public static SystemMemory read() {
    return read(Path.of("/"));
  }

  /** Reads {@code proc} and {@code sys} below the directory {@code root}. */
  static SystemMemory read(Path root) {
    List<String> machine = lines(root.resolve("proc/meminfo"));
    OptionalLong total = number(machine, "MemTotal:");
    OptionalLong available = number(machine, "MemAvailable:");
    SystemMemory memory =
        total.isEmpty() || available.isEmpty()
            ? ofJdk()
            : new SystemMemory(kibibytes(total), kibibytes(available));
    for (String line : lines(root.resolve("proc/self/cgroup"))) {
      // The fields are the hierarchy number, the controllers, and the path.
      String[] fields = line.split(":", 3);
      if (fields.length == 3 && fields[1].isEmpty()) {
        memory = memory.withinGroups(root, VERSION_2, fields[2]);
      } else if (fields.length == 3 && List.of(fields[1].split(",", -1)).contains("memory")) {
        memory = memory.withinGroups(root, VERSION_1, fields[2]);
      }
    }
    return memory;
  }

  /** The JDK takes cached files for used memory, so it is only the second choice. */
  private static SystemMemory ofJdk() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
        ? new SystemMemory(system.getTotalMemorySize(), Math.max(0, system.getFreeMemorySize()))
        : UNKNOWN;
  }

  /**
   * Applies the limits of a cgroup and of all its ancestors. Inside a container the ancestors may
   * be hidden, and the container's cgroup then appears as the root.
   */
  private SystemMemory withinGroups(Path root, Layout layout, String path) {
    Path group = root.resolve(layout.mount());
    SystemMemory memory = withinGroup(group, layout);
    for (String name : path.split("/", -1)) {
      if (!name.isEmpty()) {
        try {
          group = group.resolve(name);
        } catch (InvalidPathException e) {
          return UNKNOWN; // The group may have a limit that cannot be read.
        }
        memory = memory.withinGroup(group, layout);
      }
    }
    return memory;
  }

  private SystemMemory withinGroup(Path group, Layout layout) {
    long limit = Long.MAX_VALUE;
    for (String file : layout.limits()) {
      limit = Math.min(limit, number(lines(group.resolve(file)), "").orElse(Long.MAX_VALUE));
    }
    if (limit == Long.MAX_VALUE) {
      return this;
    }
    List<String> stat = lines(group.resolve("memory.stat"));
    long used = number(lines(group.resolve(layout.usage())), "").orElse(limit);
    for (String cachedFiles : List.of("active_file ", "inactive_file ")) {
      used -= Math.min(used, number(stat, layout.statPrefix() + cachedFiles).orElse(0));
    }
    return new SystemMemory(
        Math.min(totalBytes, limit), Math.clamp(limit - used, 0, availableBytes));
  }

  private static long kibibytes(OptionalLong number) {
    return Math.min(number.orElseThrow(), Long.MAX_VALUE >> 10) << 10;
  }

  /**
   * Returns the first number that follows {@code label} in a line. The value "max" counts as
   * absent.
   */
  private static OptionalLong number(List<String> lines, String label) {
    for (String line : lines) {
      if (line.startsWith(label)) {
        String word = line.substring(label.length()).strip().split(" ", 2)[0];
        // Ignore 19-digit numbers, which cgroup v1 uses to mean "no limit".
        if (word.matches("[0-9]{1,18}")) {
          return OptionalLong.of(Long.parseLong(word));
        }
      }
    }
    return OptionalLong.empty();
  }

  private static List<String> lines(Path file) {
    try {
      return Files.isReadable(file)
          ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8).lines().toList()
          : List.of();
    } catch (IOException e) {
      return List.of(); // Treated like a missing file.
    }
  }
}
