// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import io.cairn.kernel.index.IndexRoot;
import io.cairn.kernel.records.RecentView;

/**
 * An immutable state of the store after one batch of entries. Readers, watchers and responses see
 * only such states, never a batch that is being applied.
 *
 * @param revision the store's revision, 1 before the first write
 * @param appliedIndex the last applied entry
 * @param appliedTerm that entry's term
 * @param compactRevision the oldest revision that can be read, -1 if there never was a compaction
 * @param index the root of the key index, which must be pinned before use
 * @param recent the newest records, up to {@code revision}
 * @param store the engine and the index; they hold this state once it has been flushed
 */
public record State(
    long revision,
    long appliedIndex,
    long appliedTerm,
    long compactRevision,
    IndexRoot index,
    RecentView recent,
    StateStore store) {}
