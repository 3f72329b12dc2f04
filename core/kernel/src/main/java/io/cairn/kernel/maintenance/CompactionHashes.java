// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import io.cairn.kernel.maintenance.HistoryHash.Outcome;
import io.cairn.spi.environment.ThreadSafe;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Stores a history hash for each of the most recent compactions. Each hash is computed before its
 * compaction frees any records. As in etcd, a hash request for one of these compact revisions
 * returns the stored hash. The hashes of different members can therefore be compared even during a
 * compaction.
 */
@ThreadSafe
final class CompactionHashes {
  /** The number of hashes that are kept, as in etcd. */
  private static final int KEPT = 10;

  // Guarded by this.
  private final ArrayDeque<Outcome> hashes = new ArrayDeque<>();

  synchronized void add(Outcome hash) {
    hashes.add(hash);
    if (hashes.size() > KEPT) {
      hashes.remove();
    }
  }

  synchronized @Nullable Outcome find(long revision) {
    for (Outcome hash : hashes) {
      if (hash.hashRevision() == revision) {
        return hash;
      }
    }
    return null;
  }
}
