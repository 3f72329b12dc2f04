// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.wal;

import io.cairn.consensusraft.core.Configuration;
import io.cairn.consensusraft.core.Entry;
import io.cairn.consensusraft.core.HardState;
import io.cairn.consensusraft.core.TermHistory;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The content of a log when it was opened.
 *
 * @param fresh whether the log has never been written to
 * @param hardState term, vote and the highest commit index that was recorded
 * @param cutIndex the last index that was compacted away
 * @param cutTerm the term of the entry at {@code cutIndex}
 * @param lastIndex the last index in the log, {@code cutIndex} if there is none
 * @param configuration the newest recorded membership, or null if none was recorded. Only its
 *     incarnations are used, because the state machine has a newer member list
 * @param entries the entries after the requested index; the payloads of the newest entries may have
 *     been left on disk
 * @param bindings all entries of kind BINDING, at any index
 * @param terms the terms of the entries that the files hold
 * @param tornBytes the length of an unfinished write that was removed
 */
public record RecoveredLog(
    boolean fresh,
    HardState hardState,
    long cutIndex,
    long cutTerm,
    long lastIndex,
    @Nullable Configuration configuration,
    List<Entry> entries,
    List<Entry> bindings,
    TermHistory terms,
    long tornBytes) {
  RecoveredLog withoutEntries() {
    return new RecoveredLog(
        fresh,
        hardState,
        cutIndex,
        cutTerm,
        lastIndex,
        configuration,
        List.of(),
        bindings,
        terms,
        tornBytes);
  }
}
