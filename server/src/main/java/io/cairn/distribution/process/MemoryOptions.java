// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.process;

import io.cairn.distribution.option.Flag;
import io.cairn.distribution.option.OptionSection;
import io.cairn.distribution.option.Units;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.Settings;

/** The options for the memory of the process. The values are in bytes, and 0 if not set. */
public final class MemoryOptions {
  public static final OptionSection SECTION = new OptionSection("Memory");

  public static final Flag<Long> BUDGET =
      SECTION.add(
          Option.text(
              "memory-budget",
              "Memory without the key index, such as 2G; by default 384M, plus spare memory for"
                  + " reads."),
          MemoryOptions::budget);
  public static final Flag<Long> INDEX_LIMIT =
      SECTION.add(
          Option.text(
              "index-memory-limit",
              "Size of the key index at which puts are refused; by default a third of the memory"
                  + " beyond the budget."),
          MemoryOptions::size);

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

  private static long size(Settings values, String name) {
    String text = values.text(name);
    // Less than a megabyte means that the unit was forgotten.
    return Units.bytes(text.isEmpty() ? "0" : text)
        .filter(bytes -> bytes == 0 || bytes >= 1 << 20)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "--%s must be a size with a unit such as M or G, as in 512M or 2Gi, not \"%s\""
                    .formatted(name, text)));
  }
}
