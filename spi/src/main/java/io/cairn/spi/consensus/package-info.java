// SPDX-License-Identifier: Apache-2.0
/**
 * The contract of a consensus engine, which replicates commands to all members in the same order.
 *
 * <p>A {@link io.cairn.spi.consensus.Consensus} appends proposals to a replicated log and passes
 * the committed ones, in order, to a {@link io.cairn.spi.consensus.StateMachine}. The engine never
 * looks inside a command, and the state machine does not depend on the protocol.
 *
 * <h2>Rules</h2>
 *
 * <ul>
 *   <li>C1 An entry is handed to {@code apply} only when it is committed and durable in this
 *       member's log, even in a single-member cluster. A committed command may be passed before it
 *       is durable if the state machine {@linkplain
 *       io.cairn.spi.consensus.StateMachine#appliesBeforeLogged accepts that}. Entries come in
 *       index order without gaps or repetition, beginning after the applied point that the state
 *       machine named at start.
 *   <li>C2 All members apply the same entry at the same index.
 *   <li>C3 A proposal enters the log at most once. On the proposing member, and only there, either
 *       the proposal object is returned in the entry, or {@link
 *       io.cairn.spi.consensus.Proposal#dropped} is called, once. The two never both happen.
 *       However, a proposal dropped as {@link io.cairn.spi.consensus.DropReason#TIMED_OUT} may
 *       still be applied, in which case its entry has no proposal object.
 *   <li>C4 Every reason but TIMED_OUT means that the proposal will never be applied.
 *   <li>C5 A proposal made while no leader is known waits for one until the request timeout, unless
 *       it is {@linkplain io.cairn.spi.consensus.Proposal#isRecalled recalled}.
 *   <li>C6 Pending proposals are bounded by count and bytes; beyond that a proposal is dropped as
 *       {@link io.cairn.spi.consensus.DropReason#OVERLOADED} before it enters the log.
 *   <li>C7 A state machine that has applied the index returned by {@code readIndex} reflects every
 *       write that was acknowledged to any client of any member before {@code readIndex} was
 *       called.
 *   <li>C8 A configuration entry takes effect when it is applied, if the state machine accepts it.
 *       If commits need a majority, at most one unapplied configuration entry is in the log.
 *   <li>C9 {@code apply}, {@code applyChange} and {@code leadership} are called on one lane, the
 *       apply lane, one at a time.
 *   <li>C10 The log is truncated only at or below {@link
 *       io.cairn.spi.consensus.StateMachine#durableIndex}, or below a snapshot that a shared log
 *       holds.
 *   <li>C11 After a failed write or sync of the log the member acknowledges nothing and stops. With
 *       a shared log it may instead continue once it has learned the outcome.
 *   <li>C12 After {@code stop} has returned no call reaches the state machine; pending proposals
 *       have been dropped as {@link io.cairn.spi.consensus.DropReason#STOPPED}, or as timed out if
 *       they are in the log.
 *   <li>C13 A member whose next entry has been truncated from the log receives a snapshot: the
 *       parts of a {@link io.cairn.spi.consensus.SnapshotSource}, in order, without gaps, each
 *       once, into a {@link io.cairn.spi.consensus.SnapshotSink}. The engine does not look inside
 *       them. An interrupted transfer may resume later, also from another sender, at {@link
 *       io.cairn.spi.consensus.SnapshotSink#resumeFrom}, or begin again with the first part.
 *   <li>C14 The received state is the one after applying the entry at its point, which may be later
 *       than the start of the transfer. Sender and receiver continue to apply entries meanwhile.
 *   <li>C15 A snapshot is installed only if its point is above the applied index, after the log has
 *       recorded the point durably, and before any later entry is applied. After a crash between
 *       recording and installing, the state machine has both states, and must open the one at the
 *       point, which is then {@link io.cairn.spi.consensus.Consensus#truncatedIndex}.
 *   <li>C16 If {@code status} says that this member leads after {@code readIndex} or {@code
 *       tryReadIndex} has yielded an index, no later term had a leader when that method was called.
 *       A read index alone proves nothing about leadership, so a lease is renewed only after
 *       obtaining a read index and then checking the status.
 *   <li>C17 If a majority of the voters return the same term from {@code vouchedTerm}, no later
 *       term had a leader before the first of those calls. The voters are those in the status of
 *       that term's leader. That status shows each commit before another member applies it. An
 *       engine that cannot promise both returns 0.
 * </ul>
 *
 * <p>Each member may have its own log, as in Raft, or all may share one external log ({@link
 * io.cairn.spi.consensus.SharedLogConsensus}).
 */
@NullMarked
package io.cairn.spi.consensus;

import org.jspecify.annotations.NullMarked;
