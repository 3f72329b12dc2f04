// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.kv;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scale;

/**
 * Decides how many records a read fetches at a time.
 *
 * <p>Each fetch costs a view of the engine and a seek, so there should be few fetches. But the size
 * of records is known only once they are in memory. So the first fetch is small, and each later
 * fetch assumes that its records are as large as those of the previous fetch. If very large records
 * follow small ones, the fetch exceeds {@link #bytesMax} and is repeated with fewer records.
 */
@OnLane("owner")
final class FetchSize {
  /** A fetch of up to this many records has no byte limit. */
  private static final int RECORDS_MIN = 4;

  private static final int RECORDS_MAX = 256;
  private static final long BYTES_WANTED = 1 << 20;

  private int recordsMax = RECORDS_MAX;

  /** The average record size in the last fetch, or 0 if nothing has been fetched yet. */
  private long recordBytes;

  /** The maximum number of bytes that a fetch of {@code records} may read from the engine. */
  static long bytesMax(int records) {
    return records <= RECORDS_MIN ? Long.MAX_VALUE : 4 * Scale.bytes(BYTES_WANTED);
  }

  /**
   * Returns how many records to fetch next, given that the read needs only {@code bytes} more
   * bytes.
   */
  int next(long bytes) {
    return recordBytes == 0
        ? RECORDS_MIN
        : Math.clamp(
            Math.ceilDiv(Math.min(bytes, Scale.bytes(BYTES_WANTED)), recordBytes), 1, recordsMax);
  }

  void fetched(int records, long bytes) {
    recordBytes = bytes / records;
  }

  void exceeded(int records) {
    recordsMax = Math.max(RECORDS_MIN, records / 8);
  }
}
