// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

import java.util.List;

/**
 * The size of a range of keys, and the keys in it that were written recently.
 *
 * @param keys the exact number of keys in the range
 * @param sample distinct keys that are spread evenly over the range, in no particular order
 * @param recentWrites the key of each recent put or deletion in the range, newest revision first
 */
public record RangeUsage(long keys, List<SizedKey> sample, List<Bytes> recentWrites) {
  /**
   * A key and its size.
   *
   * @param bytes the length of the key plus the length of its current value
   */
  public record SizedKey(Bytes key, long bytes) {}

  /**
   * A request for usage statistics about a key range. The store may examine fewer keys and writes
   * than these limits allow.
   *
   * @param sampleKeysMax the maximum size of the sample
   * @param writesMax the maximum number of recent writes to examine, including writes outside the
   *     range
   */
  public record Request(KeyRange range, int sampleKeysMax, int writesMax) {}

  /** Copies the lists. */
  public RangeUsage {
    sample = List.copyOf(sample);
    recentWrites = List.copyOf(recentWrites);
  }

  /** Whether the sample contains every key, so that {@link #bytes} is exact. */
  public boolean isExact() {
    return sample.size() == keys;
  }

  /** The size of all keys and their current values, extrapolated from the sample. */
  public long bytes() {
    return extrapolate(sample.stream().mapToLong(SizedKey::bytes).sum());
  }

  /** Scales {@code sampledBytes}, a sum over the sample, to an estimate for the whole range. */
  public long extrapolate(long sampledBytes) {
    return sample.isEmpty() ? 0 : Math.round((double) sampledBytes * keys / sample.size());
  }
}
