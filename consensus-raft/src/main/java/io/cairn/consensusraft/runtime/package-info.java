// SPDX-License-Identifier: Apache-2.0
/**
 * The runtime around the Raft core. It handles lanes, time and files, and drives the core as {@code
 * io.cairn.spi.consensus} requires.
 *
 * <p>All events enter through one {@code Inbox}, which the raft lane drains in batches. Each batch
 * results in one step of the core, one append, one write and one sync. In a single-member cluster,
 * the raft lane also writes, syncs and applies, because a handover between threads costs more than
 * the work itself. With several members, or while syncs overlap, the log and the state machine have
 * separate lanes. Both cases run the same code: work is either done at once or handed to its lane,
 * and its outcome enters the core as an input.
 *
 * <p>The packages {@code inbox}, {@code proposals}, {@code log} and {@code identity} do parts of
 * the work. None of them looks inside a command.
 *
 * <p>Start reading at {@code RaftLoop}.
 */
@NullMarked
package io.cairn.consensusraft.runtime;

import org.jspecify.annotations.NullMarked;
