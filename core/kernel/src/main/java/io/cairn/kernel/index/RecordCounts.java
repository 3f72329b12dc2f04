// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import io.cairn.spi.environment.OnLane;

/** Sums the records of an index, for its {@link IndexRoot}. */
@OnLane("owner")
final class RecordCounts {
  long putBytes;
  long freedBytes;
  long records;
  long deletions;
  long deletionBytes;

  /** Counts puts that have {@code bytes} together. */
  void addPuts(long count, long bytes) {
    records += count;
    putBytes += bytes;
  }

  void dropPut(long bytes) {
    records--;
    freedBytes += bytes;
  }

  /** Counts deletions of one key. A negative count drops them. */
  void addDeletions(long count, int keyLength) {
    records += count;
    deletions += count;
    deletionBytes += count * RecordSize.counted(keyLength, 0);
  }
}
