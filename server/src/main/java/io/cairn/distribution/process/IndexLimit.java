// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.process;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.spi.environment.EventLog;

/**
 * Determines the memory limit of the key index. The index does not count toward the memory budget.
 *
 * @param systemBytes the memory of the machine or control group; 0 if it is unknown
 * @param budgetBytes the memory budget in effect
 */
public record IndexLimit(long systemBytes, long budgetBytes) {
  /**
   * The factor by which the index can briefly grow. A large deletion adds history and copies the
   * index pages that it changes. Also, a snapshot is loaded while the old index is still in use.
   */
  private static final int PEAK_FACTOR = 3;

  private static final long BYTES_MIN = 16L << 20;

  /**
   * The highest index limit. A key index can address only 64 GiB, and must stay within that size
   * even when it grows temporarily.
   */
  private static final long BYTES_MAX = (64L << 30) / PEAK_FACTOR;

  /**
   * The default index limit is at least 1/SHARE_MIN of system memory, even if the memory budget
   * leaves nothing for the index.
   */
  private static final int SHARE_MIN = 16;

  /**
   * The limit in effect.
   *
   * @param configured the value of {@code --index-memory-limit}; 0 for the default
   */
  public long bytes(long configured) {
    if (configured > 0) {
      return Math.min(configured, BYTES_MAX);
    }
    if (systemBytes == 0) {
      return BYTES_MAX;
    }
    long share = Math.max((systemBytes - budgetBytes) / PEAK_FACTOR, systemBytes / SHARE_MIN);
    return Math.clamp(share, BYTES_MIN, BYTES_MAX);
  }

  /**
   * Warns if the system may run out of memory and kill the member before the member reaches any of
   * its own limits.
   */
  public void warnIfShort(long configured, EventLog log) {
    long index = bytes(configured);
    if (systemBytes > 0 && systemBytes < budgetBytes + index) {
      log.warn(
          "the machine or container has less memory than --memory-budget (at least 256M) and"
              + " --index-memory-limit together, so the system may kill this member; give it more"
              + " memory, or lower these options",
          field("system-memory-bytes", systemBytes),
          field("memory-budget-bytes", budgetBytes),
          field("index-memory-limit-bytes", index));
    }
  }
}
