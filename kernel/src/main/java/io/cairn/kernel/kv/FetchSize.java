// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.kv;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scale;

/**
 * Decides how many records a read fetches at a time.
 *
 * <p>Large fetches are efficient, because every fetch has to open an engine view and seek. However,
 * a record's size is unknown until the record has been read. The first fetch is therefore small.
 * Each later fetch is sized using the average record size of the previous fetch. If very large
 * records follow small ones, the fetch exceeds {@link #bytesMax} and is repeated with fewer
 * records.
 */
@OnLane("owner")
final class FetchSize {
  /** Fetches of this many records or fewer are exempt from the byte limit. */
  private static final int RECORDS_MIN = 4;

  private static final int RECORDS_MAX = 256;
  private static final long BYTES_WANTED = 1 << 20;

  private int recordsMax = RECORDS_MAX;

  /** The average record size in the last fetch, or 0 if nothing has been fetched yet. */
  private long recordBytes;

  /** Returns the byte limit for fetching the given number of records from the engine. */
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
