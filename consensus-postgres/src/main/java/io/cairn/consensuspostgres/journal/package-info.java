// SPDX-License-Identifier: Apache-2.0
/**
 * The contract between the engine and the database that keeps its log.
 *
 * <p>A <em>journal</em> holds the batches of the log, its head, one row for each member, and a
 * snapshot that covers the batches that have been dropped. It never looks inside a batch.
 *
 * <h2>Rules</h2>
 *
 * <ul>
 *   <li>J1 Each call is one transaction. Appends are serialized, and their indexes have no gaps.
 *   <li>J2 An exchange always writes, and its stage completes normally only after the commit has
 *       been confirmed. Everything in the response is then as durable as that commit. A deposed
 *       primary therefore cannot respond.
 *   <li>J3 After a failed stage the outcome is unknown: the transaction may still commit.
 *   <li>J4 An exchange fences all earlier exchanges of its member, which then have no effect. A
 *       process that is refused fences no other process.
 *   <li>J5 The journal begins a new <em>epoch</em> whenever it detects that the database server has
 *       been restarted or replaced, and records where the former epoch ended. It appends nothing
 *       for a member that has seen an epoch or an index that the journal lacks.
 *   <li>J6 Batches are dropped only below a complete snapshot.
 *   <li>J7 An epoch that begins in another schema, database or server also begins a new
 *       <em>branch</em>, unless its first exchange comes from a process of the former epoch that
 *       has lost nothing. A copy therefore has its own branch, and a fail-over under running
 *       members keeps the branch.
 *   <li>J8 The journal is <em>in doubt</em> after it has moved other than by a restart, and after a
 *       member has shown that it lacks entries. An accepted exchange ends the doubt if its process
 *       is not waiting, or if it appends. After a move, so does one from a member that was among
 *       the last to use the journal, and has kept its directory.
 * </ul>
 *
 * <p>Start reading at {@link io.cairn.consensuspostgres.journal.Journal}.
 */
@NullMarked
package io.cairn.consensuspostgres.journal;

import org.jspecify.annotations.NullMarked;
