// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

import java.util.List;

/**
 * The exact size of a range of keys, history included. Each record counts with the length of its
 * key and its value. The compression and the overhead of a storage engine do not count.
 *
 * @param revision the revision at which the range was measured
 * @param total the whole range, named by its first key
 * @param largest the prefixes and keys with the most bytes, largest first. A prefix includes the
 *     entries below it
 * @param mostRewritten the keys with the most records of history, in descending order
 */
public record Footprint(
    long revision, Entry total, List<Entry> largest, List<Entry> mostRewritten) {
  /** The maximum length of each list. */
  public static final int ENTRIES_MAX = 200;

  /** The length at which the name of an entry is truncated. */
  public static final int NAME_BYTES_MAX = 1024;

  /**
   * The size of a key, or of all keys with a prefix.
   *
   * @param keys the number of keys that exist
   * @param liveBytes the size of these keys and their current values
   * @param historyRecords the number of former values and deletions that no compaction has removed
   * @param historyBytes the size of these records
   */
  public record Entry(
      Bytes name, long keys, long liveBytes, long historyRecords, long historyBytes) {
    /** The size of the keys and their history. */
    public long bytes() {
      return liveBytes + historyBytes;
    }
  }

  /**
   * A range to measure, and how to divide it.
   *
   * @param offset the position in a key at which the search for the separator begins
   * @param separator the byte at which a prefix ends, from 0 to 255; -1 for none
   * @param depth the number of levels of prefixes and keys to report, at most 16
   * @param entriesMax the length of each list, at most {@link #ENTRIES_MAX}
   */
  public record Request(KeyRange range, int offset, int separator, int depth, int entriesMax) {
    /** Reduces the numbers to their ranges. */
    public Request {
      offset = Math.max(offset, 0);
      depth = Math.clamp(depth, 0, 16);
      entriesMax = Math.clamp(entriesMax, 0, ENTRIES_MAX);
    }

    /** Requests only the total of a range. */
    public static Request of(KeyRange range) {
      return new Request(range, 0, -1, 0, 0);
    }
  }

  /** Copies the lists. */
  public Footprint {
    largest = List.copyOf(largest);
    mostRewritten = List.copyOf(mostRewritten);
  }
}
