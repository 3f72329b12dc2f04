// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.core;

import java.util.List;

/**
 * The state that a member starts from.
 *
 * @param self the member's ID
 * @param incarnation the ID of its data directory
 * @param hardState its persisted term, vote and commit index
 * @param configuration the membership at {@code applied}
 * @param applied the last entry whose effect the state machine holds durably
 * @param appliedTerm the term of that entry
 * @param cut the last index that was compacted away; not above {@code applied}
 * @param entries all durable entries after {@code applied}
 */
public record Recovered(
    long self,
    long incarnation,
    HardState hardState,
    Configuration configuration,
    long applied,
    long appliedTerm,
    long cut,
    List<Entry> entries) {}
