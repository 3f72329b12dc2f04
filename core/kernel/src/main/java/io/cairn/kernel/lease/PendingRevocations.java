// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.lease;

import io.cairn.spi.environment.ThreadSafe;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Knows the revocations that are committed but not applied. Another member may have acknowledged
 * such a revocation, so a renewal must wait for it. It need not wait for other entries.
 */
@ThreadSafe
public final class PendingRevocations {
  /** The last entry that revokes each lease. The queue of the apply lane bounds the size. */
  private final Map<Long, Long> indexByLease = new ConcurrentHashMap<>();

  // The lane of consensus writes it after the map. Any thread reads it before the map.
  private volatile long announcedIndex;

  /** Notes a committed entry. {@code lease} is 0 unless the entry revokes one. */
  public void committed(long index, long lease) {
    if (lease != 0) {
      indexByLease.put(lease, index);
    }
    announcedIndex = index;
  }

  /** Notes that a revocation has taken effect, or has been refused. */
  public void applied(long index, long lease) {
    indexByLease.remove(lease, index);
  }

  /** Returns the index to apply first, so that no entry up to {@code committed} revokes a lease. */
  long indexToAwait(long lease, long committed) {
    return announcedIndex < committed ? committed : indexByLease.getOrDefault(lease, 0L);
  }
}
