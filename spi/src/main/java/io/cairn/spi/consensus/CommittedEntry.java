// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.consensus;

import io.cairn.spi.store.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A committed log entry, which all members apply.
 *
 * @param index its index in the log, from 1
 * @param term the term of the leader that appended it
 * @param payload the command; empty for an entry that only marks the beginning of a term
 * @param proposal the proposal object if this process proposed the entry; null on other members
 *     (C3)
 */
public record CommittedEntry(long index, long term, Bytes payload, @Nullable Proposal proposal) {}
