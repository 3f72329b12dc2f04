// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.process;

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
   * The ratio of the index's peak memory use to its usual memory use. Brief peaks have two causes.
   * A large deletion adds history and copies the pages that it changes. Also, loading a snapshot
   * builds a new index while the old index is still in use.
   */
  private static final int PEAK_FACTOR = 3;

  private static final long BYTES_MIN = 16L << 20;

  /**
   * The largest memory limit that the index can be given. A key index can address only 64 GiB, and
   * this value leaves headroom for temporary growth.
   */
  private static final long BYTES_MAX = (64L << 30) / PEAK_FACTOR;

  /**
   * The divisor for the smallest default limit. By default the index may use at least 1/16 of
   * system memory, even if the memory budget already claims all of that memory.
   */
  private static final int SHARE_MIN = 16;

  /** What a member without a configured budget takes between bursts. */
  private static final long RESTING_BYTES = 384L << 20;

  /**
   * Returns the limit of a member without {@code --memory-budget}.
   *
   * <p>The launcher's default budget, at most a quarter of the memory, is a ceiling that only
   * bursts reach. The index does not yield to it, because a store that fitted under a fixed budget
   * must still accept puts. A larger heap was chosen by an operator or an application, and counts
   * in full.
   */
  public static IndexLimit ofHeap(long systemBytes, long heapBytesMax) {
    long ceiling = 2 * heapBytesMax;
    boolean isDefault = ceiling <= systemBytes / 3; // The JVM rounds the heap's size up.
    return new IndexLimit(systemBytes, isDefault ? Math.min(ceiling, RESTING_BYTES) : ceiling);
  }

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
    // The lengths of values take up to a fifth of the index. They come on top of the share.
    return Math.min(Math.max(share, BYTES_MIN) / 4 * 5, BYTES_MAX);
  }

  /**
   * Warns if the memory budget and the index limit together exceed the system's memory. The system
   * could then kill the member before either limit is reached.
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
