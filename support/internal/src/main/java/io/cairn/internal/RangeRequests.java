// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal;

import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.RangeRequest;
import java.util.List;

/** Builds the reads that have no sort order and no filter. */
public final class RangeRequests {
  /** The options of a read. */
  public enum Flag {
    SERIALIZABLE,
    KEYS_ONLY,
    COUNT_ONLY
  }

  private RangeRequests() {}

  /**
   * Reads at most {@code limit} keys at {@code revision}. Zero means all keys, or the newest
   * revision.
   */
  public static RangeRequest of(KeyRange range, long limit, long revision, Flag... flags) {
    List<Flag> given = List.of(flags);
    return new RangeRequest(
        range,
        limit,
        revision,
        RangeRequest.SortOrder.NONE,
        RangeRequest.SortTarget.KEY,
        given.contains(Flag.SERIALIZABLE),
        given.contains(Flag.KEYS_ONLY),
        given.contains(Flag.COUNT_ONLY),
        0,
        0,
        0,
        0);
  }
}
