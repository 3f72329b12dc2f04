// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import io.cairn.kernel.index.KeyRecord;
import io.cairn.kernel.state.RecordReader;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.kernel.state.StateView;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import org.jspecify.annotations.Nullable;

/** Uses the key index to find the record that a key had before an event. */
@ThreadSafe
final class IndexedPreviousRecords implements PreviousRecords {
  private final RecordReader records;
  private final StatePublisher statePublisher;

  IndexedPreviousRecords(RecordReader records, StatePublisher statePublisher) {
    this.records = records;
    this.statePublisher = statePublisher;
  }

  @Override
  public @Nullable Bytes before(Bytes key, long revision, boolean mayBlock) {
    long at = revision - 1;
    @Nullable KeyRecord place;
    try (StateView view = StateView.pin(statePublisher)) {
      place = view.keys().get(key, at);
    }
    // Check the compact revision after the lookup. Compaction publishes the compact revision before
    // it trims the index. So if the lookup saw a trimmed index, this check sees the new compact
    // revision.
    if (place == null || at < statePublisher.state().compactRevision()) {
      return Bytes.EMPTY;
    }
    Bytes found = records.readReplaced(place.modRevision(), place.sub(), mayBlock);
    // Compaction may have removed the record meanwhile.
    return found == null && mayBlock ? Bytes.EMPTY : found;
  }
}
