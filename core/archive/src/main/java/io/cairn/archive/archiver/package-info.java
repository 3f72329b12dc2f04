// SPDX-License-Identifier: Apache-2.0
/**
 * The continuous backup of a cluster: the leader uploads what it has applied to an object store.
 *
 * <p>The archiver uploads the effects of log entries, so a restore does not have to execute
 * requests. Only applied entries are archived, and all members apply the same entries. It is
 * therefore harmless if two leaders upload overlapping ranges.
 *
 * <p>The lane {@code archive} uploads deltas, and the lane {@code archive-base} uploads bases,
 * merges deltas and deletes expired objects. Both only read the member's state, so no request waits
 * for the object store. Nothing is queued while the object store is unavailable. The archiver later
 * catches up from the recent log, the engine and the change journal, or records a gap.
 *
 * <p>Start at {@link io.cairn.archive.archiver.Archiver}.
 */
@NullMarked
package io.cairn.archive.archiver;

import org.jspecify.annotations.NullMarked;
