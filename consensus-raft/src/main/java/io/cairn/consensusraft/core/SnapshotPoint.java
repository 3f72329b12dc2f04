// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.core;

/**
 * The metadata of a snapshot: the log position that its state corresponds to.
 *
 * @param index the last entry whose effect is in the state
 * @param term the term of that entry
 * @param configuration the membership in force at that index
 */
public record SnapshotPoint(long index, long term, Configuration configuration) {}
