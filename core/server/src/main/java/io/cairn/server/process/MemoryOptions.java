// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.process;

import io.cairn.environment.Units;
import io.cairn.server.option.Flag;
import io.cairn.server.option.OptionSection;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.Settings;

/**
 * The options for the memory and the threads of the process. Sizes are in bytes, and 0 if not set.
 */
public final class MemoryOptions {
  public static final OptionSection SECTION = new OptionSection("Memory and threads");

  public static final Flag<Long> BUDGET =
      SECTION.add(
          Option.text(
              "memory-budget",
              "Memory without the key index, such as 2G; by default a quarter of the machine's"
                  + " or container's, from 384M to 4G, taken only when needed."),
          MemoryOptions::budget);
  public static final Flag<Long> INDEX_LIMIT =
      SECTION.add(
          Option.text(
              "index-memory-limit",
              "Size of the key index at which puts are refused; by default 5/12 of the memory"
                  + " beyond --memory-budget, or beyond 384M if that is not set."),
          MemoryOptions::size);
  public static final Flag<Integer> PARALLELISM =
      SECTION.add(
          Option.number(
              "parallelism",
              0,
              "Number of event loops, and of threads for long reads; 0 is half of the processors,"
                  + " from 2 to 16."),
          MemoryOptions::parallelism);

  private static final int PARALLELISM_MAX = 256;

  /** The minimum memory budget. The launcher's minimum heap size is half this value. */
  private static final long MEMORY_BYTES_MIN = 256L << 20;

  private MemoryOptions() {}

  private static long budget(Settings values, String name) {
    long bytes = size(values, name);
    if (bytes >= MEMORY_BYTES_MIN || values.text(name).isEmpty()) {
      return bytes;
    }
    values.warn(
        "%s is below the minimum, so the member uses %dM".formatted(BUDGET, MEMORY_BYTES_MIN >> 20),
        name,
        values.text(name));
    return MEMORY_BYTES_MIN;
  }

  private static int parallelism(Settings values, String name) {
    long configured = values.number(name);
    if (Long.compareUnsigned(configured, PARALLELISM_MAX) > 0) {
      throw new IllegalArgumentException(
          "--%s must be at most %d".formatted(name, PARALLELISM_MAX));
    }
    Runtime runtime = Runtime.getRuntime();
    return configured > 0
        ? (int) configured
        : MemoryPlan.parallelism(
            runtime.availableProcessors(),
            MemoryPlan.heapBytes(runtime.maxMemory(), size(values, BUDGET.name())));
  }

  private static long size(Settings values, String name) {
    String text = values.text(name);
    // Less than a megabyte means that the unit was forgotten.
    return Units.bytes(text.isEmpty() ? "0" : text)
        .filter(bytes -> bytes == 0 || bytes >= 1 << 20)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "--%s must be a size with a unit such as M or G, as in 512M or 2Gi"
                    .formatted(name)));
  }
}
