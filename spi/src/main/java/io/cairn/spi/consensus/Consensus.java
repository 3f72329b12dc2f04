// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.consensus;

import io.cairn.spi.environment.ThreadSafe;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Replicates commands to all members in the same order (C1-C17).
 *
 * <p>An engine declares further abilities by implementing {@link QuorumConsensus}, {@link
 * ForcibleConsensus} or {@link SharedLogConsensus}.
 *
 * <p><b>Threads.</b> Any. <b>Blocking.</b> Only {@link #start} and {@link #stop}. <b>Ownership.</b>
 * A proposal and its payload belong to the engine until they are applied or dropped.
 * <b>Failure.</b> Stages fail with {@link ConsensusException}; a storage failure terminates the
 * process (C11).
 */
@ThreadSafe
public interface Consensus {
  /** The result of {@link #tryReadIndex} when the index is not known at once. */
  long NO_INDEX = -1;

  /**
   * Returns the index just before the log's first entry. This is the index of either the last
   * truncated entry or the last received snapshot, as recorded in the log (C15). This method is
   * called before {@link #start}, so that the state machine can tell which stored state matches the
   * log.
   *
   * <p>An engine that never receives snapshots may always return 0.
   *
   * @throws ConsensusException if the log cannot be read
   */
  default long truncatedIndex() {
    return 0;
  }

  /**
   * Recovers the log and starts consensus. Entries already committed may be applied before the call
   * returns.
   *
   * @throws ConsensusException if the log cannot be opened; the message names the file, the offset
   *     and the remedy. If there is a gap between the state machine's applied index and the start
   *     of the log, the cause is an {@link io.cairn.spi.storage.StorageException.Damaged}
   */
  void start(StateMachine machine);

  /** Proposes a command (C3-C6). */
  void propose(Proposal proposal);

  /**
   * Proposes a configuration change. The new configuration must differ from the current
   * configuration in exactly one member.
   */
  void proposeChange(ConfigurationChange change, Proposal proposal);

  /**
   * Finds a read index: once the state machine has applied that index, reads are linearizable (C7).
   * Callers that wait at the same time share one round of heartbeats. The stage completes on a lane
   * of the engine, or fails with {@link ConsensusException} when the leader changes or the request
   * timeout passes.
   */
  CompletionStage<Long> readIndex();

  /**
   * Returns a read index if one is available without waiting, and {@link #NO_INDEX} otherwise.
   * Unless the members {@linkplain SharedLogConsensus share a log}, a cluster's only voter never
   * has to wait, because it forms a majority by itself.
   */
  long tryReadIndex();

  /**
   * Transfers leadership to {@code member}. The stage completes when that member is known to be the
   * leader.
   */
  CompletionStage<Void> transferLeadership(long member);

  /** The engine's status: a consistent snapshot, possibly slightly stale. */
  ConsensusStatus status();

  /**
   * The highest index that a member is known to hold durably (its match index); 0 if that is
   * unknown or this member is not the leader.
   */
  long acknowledgedIndex(long member);

  /**
   * Returns the term that this member takes for the current one, or 0 to promise nothing (C17). A
   * member must stop returning a term before it helps to elect the leader of a later one. With the
   * terms of a majority, the kernel serves renewals and the leader's reads while {@link #readIndex}
   * is slow.
   */
  default long vouchedTerm() {
    return 0;
  }

  /** Whether the engine implements {@link #fetchSnapshot}. */
  default boolean fetchesSnapshots() {
    return false;
  }

  /**
   * Obtains a snapshot from another member. This is needed when the local state machine has lost
   * its state but the log is intact. This method is called instead of {@link #start}, and only
   * {@link #stop} may follow. The member neither votes nor acknowledges entries meanwhile.
   *
   * <p>The engine retries until it has a snapshot that a later {@link #start} can continue from.
   * The engine records that snapshot in the log and then installs the snapshot (C15). The engine
   * keeps the member's vote, and every entry that may have been committed after the snapshot.
   *
   * @param sinks opens the sink of a transfer, as {@link StateMachine#receiveSnapshot} does
   * @return a stage that completes on a lane when a snapshot is installed, or fails if no member
   *     will send one
   * @throws ConsensusException if the log cannot be opened
   */
  default CompletionStage<Void> fetchSnapshot(Supplier<SnapshotSink> sinks) {
    throw new UnsupportedOperationException("this consensus engine does not fetch snapshots");
  }

  /** Stops participating in consensus and closes the log (C12). */
  void stop();
}
