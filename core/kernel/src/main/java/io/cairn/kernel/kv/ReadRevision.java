// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.kv;

import io.cairn.kernel.index.IndexReader;
import io.cairn.kernel.state.RevisionPins;
import io.cairn.kernel.state.State;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;

/** Determines the revision that a request reads. */
final class ReadRevision {
  private ReadRevision() {}

  /**
   * Validates the requested revision and returns the revision at which to read the index.
   *
   * @param asked the requested revision; zero or negative means the latest
   * @throws StoreException if that revision does not exist yet, or was compacted
   */
  static long of(long asked, State state) {
    if (asked > state.revision()) {
      throw new StoreException(new Reason.FutureRevision());
    }
    if (asked > 0 && asked < state.compactRevision()) {
      throw new StoreException(new Reason.Compacted(state.compactRevision()));
    }
    return asked <= 0 ? IndexReader.LATEST : in(state, asked);
  }

  /**
   * Converts a pinned revision to the revision at which to read the index.
   *
   * @param state a state that was obtained after the pin was acquired
   * @throws StoreException if the pin has been revoked
   */
  static long of(RevisionPins.Pin pin, State state) {
    pin.check();
    return in(state, pin.revision());
  }

  private static long in(State state, long revision) {
    return revision == state.revision() ? IndexReader.LATEST : revision;
  }
}
