// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendrocksdb;

import java.util.concurrent.TimeUnit;

/**
 * Decides how much garbage a table may keep. A merge also rewrites the live records, so it should
 * free a good part of what it reads.
 *
 * <p>A tenth is always tolerated. A table that has just been swept clean rests for a minute, in
 * which a third is tolerated, up to the size of one merge. Frequent compactions thus share a merge.
 */
final class GarbageTolerance {
  static final long REST_NANOS = TimeUnit.MINUTES.toNanos(1);

  private boolean isMerging;
  private boolean hasRested;
  private long restBeganNanos;

  /** The garbage that is tolerated for good in a table of {@code bytes}. */
  static long lastingBytes(long bytes) {
    return bytes / 10;
  }

  /** The garbage that is tolerated at present in a table of {@code bytes}. */
  long bytesMax(long bytes, long nowNanos) {
    long resting = Math.min(bytes / 3, RocksDbSettings.MERGE_BYTES_MAX);
    return Math.max(lastingBytes(bytes), isResting(nowNanos) ? resting : 0);
  }

  boolean isResting(long nowNanos) {
    return hasRested && !isMerging && nowNanos - restBeganNanos < REST_NANOS;
  }

  /** Records whether a sweep has found more garbage than was tolerated. */
  void swept(boolean isExcess, long nowNanos) {
    if (isMerging && !isExcess) {
      hasRested = true;
      restBeganNanos = nowNanos;
    }
    isMerging = isExcess;
  }
}
