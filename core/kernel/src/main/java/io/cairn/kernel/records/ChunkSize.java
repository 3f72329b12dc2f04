// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import io.cairn.internal.Scale;

/**
 * The lengths of the arrays that hold records.
 *
 * <p>A region-based garbage collector never copies or moves an array that fills whole regions. It
 * also frees such an array without scanning other objects. Each length is therefore a multiple of
 * the region size, 2 MiB, minus the array header. A slightly longer array would waste another
 * region.
 */
final class ChunkSize {
  private static final int REGION = 2 << 20;

  /** An upper bound on the size of an array header in any JVM mode. */
  private static final int HEADER = 32;

  /** The default chunk length. */
  static final int USUAL = REGION - HEADER;

  private static final int LEAST = 64 << 10;

  private ChunkSize() {}

  /**
   * Returns the default chunk length, or a smaller length if several default chunks would not fit
   * into {@code budgetBytes}.
   */
  static int within(long budgetBytes) {
    int length = Math.clamp(budgetBytes / 4, Scale.bytes(LEAST), USUAL);
    // An array larger than half a heap region occupies a whole region.
    return length > REGION / 2 - HEADER ? USUAL : length;
  }

  /**
   * Returns the chunk length for an oversized record of {@code bytes} bytes. A record is oversized
   * if it does not fit into the caller's normal chunks.
   */
  static int forLarge(int bytes) {
    if (bytes <= USUAL) {
      // This case occurs only if the caller's normal chunks are smaller than a region.
      return bytes;
    }
    long regions = ((long) bytes + HEADER + REGION - 1) / REGION;
    return (int) Math.min(regions * REGION - HEADER, Integer.MAX_VALUE - HEADER);
  }
}
