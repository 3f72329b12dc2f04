// SPDX-License-Identifier: Apache-2.0
/**
 * The Raft algorithm as a pure state machine: inputs in, {@link
 * io.cairn.consensusraft.core.Effects} out, without side effects.
 *
 * <p>One {@link io.cairn.consensusraft.core.RaftCore} holds the state of one member. It has no
 * threads, no clock, no files, no network, no log output and no randomness of its own, and this
 * must not change. Time arrives as {@link io.cairn.consensusraft.core.Input.Tick}. Each disk write
 * is identified by a token, which the core receives back in {@link
 * io.cairn.consensusraft.core.Input.Persisted} once the write is durable. Commands are opaque to
 * the core. Hence a test can step a whole cluster through every order of events.
 *
 * <p>The code that drives the core (the shell) has these obligations:
 *
 * <ul>
 *   <li>O1 A message with {@code after = t} is sent only once token {@code t} is durable. Vote
 *       grants, append acknowledgements and a candidate's vote requests always carry such a token.
 *   <li>O2 Persists complete in order. A failed persist is fatal: the member stops.
 *   <li>O3 An entry is applied only when the core releases it, which happens when the entry is
 *       committed. The state machine stores no state beyond {@code RaftCore.loggedIndex}.
 *   <li>O6 The effects of one step go to their lanes, in order, before the next step.
 * </ul>
 *
 * <p>Algorithm: Ongaro's Raft dissertation, with pre-vote (9.6), check-quorum (6.2), leadership
 * transfer (3.10), learners (4.2.1), single-server membership changes (4.1, in force once applied),
 * read index (6.4), pipelining and writing to the leader's disk in parallel (10.2).
 *
 * <p>Start reading at {@code RaftCore.step}, then {@code Elections} and {@code Replication}.
 */
@NullMarked
package io.cairn.consensusraft.core;

import org.jspecify.annotations.NullMarked;
