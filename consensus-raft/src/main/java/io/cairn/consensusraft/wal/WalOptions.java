// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.wal;

/**
 * The location and size of a log's segment files.
 *
 * @param directory the directory of the segments, relative to the disk
 * @param segmentBytes the size of a segment, a multiple of 4096
 * @param readyMin how many prepared segments are kept in addition to the current one
 */
public record WalOptions(String directory, int segmentBytes, int readyMin) {

  /** Validates the sizes. */
  public WalOptions {
    if (segmentBytes < 8192 || segmentBytes % 4096 != 0) {
      throw new IllegalArgumentException(
          "segmentBytes must be a multiple of 4096 and at least 8192, found " + segmentBytes);
    }
    if (readyMin < 1) {
      throw new IllegalArgumentException("readyMin must be positive, found " + readyMin);
    }
  }

  /**
   * Returns the default options: each segment has 16 MiB, and two spare segments are preallocated.
   */
  public static WalOptions in(String directory) {
    return new WalOptions(directory, 16 << 20, 2);
  }

  /** Returns the maximum payload size for which an entry and its headers fit into one segment. */
  public int payloadBytesMax() {
    return segmentBytes - segmentBytes / 8 - WalFormat.FIRST_BATCH;
  }
}
