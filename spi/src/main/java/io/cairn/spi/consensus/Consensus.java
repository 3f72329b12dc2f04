// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.consensus;

import io.cairn.spi.environment.ThreadSafe;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Replicates commands to all members in the same order (C1-C17).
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
   * Returns a read index if one is available without waiting, and {@link #NO_INDEX} otherwise. If
   * the engine {@linkplain #needsMajority decides by majority}, a cluster's only voter never has to
   * wait, because it forms a majority by itself.
   */
  long tryReadIndex();

  /**
   * Transfers leadership to {@code member}. The stage completes when that member is known to be the
   * leader.
   */
  CompletionStage<Void> transferLeadership(long member);

  /**
   * Does nothing.
   *
   * @deprecated The kernel does not call this method. It calls {@link #distrustLeader}.
   */
  @Deprecated
  default void campaign(long term) {}

  /**
   * Reports that the messages of the leader of {@code term} reach this member too late. The call is
   * repeated while that lasts, and holds for an election timeout. The engine may replace the leader
   * if a majority of the voters distrust it, but not for fewer. It may also ignore the call.
   */
  default void distrustLeader(long term) {}

  /** The engine's status: a consistent snapshot, possibly slightly stale. */
  ConsensusStatus status();

  /**
   * The highest index that a member is known to hold durably (its match index); 0 if that is
   * unknown or this member is not the leader.
   */
  long acknowledgedIndex(long member);

  /**
   * Whether commits need a majority of the voters. An engine returns false if its members share one
   * external log. Any single member can then serve requests, and a member's data directory is only
   * a cache.
   */
  default boolean needsMajority() {
    return true;
  }

  /**
   * Returns the term that this member takes for the current one, or 0 to promise nothing (C17). A
   * member must stop returning a term before it helps to elect the leader of a later one. With the
   * terms of a majority, the kernel serves renewals and the leader's reads while {@link #readIndex}
   * is slow.
   */
  default long vouchedTerm() {
    return 0;
  }

  /**
   * Returns how long {@code member} has been silent, or 0 if that is unknown. The result excludes
   * any time during which the local member could not reach the shared log. This method is called
   * only if the engine {@linkplain #needsMajority needs no majority}.
   */
  default long silentNanos(long member) {
    return 0;
  }

  /**
   * Distinguishes a copy of the log from its original, which has the same cluster id. The number is
   * not negative, and changes when the engine finds that its log may be a copy. Each branch is
   * archived separately. The result is valid while this member leads.
   */
  default long branch() {
    return 0;
  }

  /**
   * Reports that the data of a member has diverged. If a shared log holds a snapshot, that member
   * may have stored it, so the leader must replace the snapshot before any member loads one. This
   * method may be called before {@link #start}. Other engines ignore the call.
   *
   * @return a stage that completes when the report would survive a crash of this member
   */
  default CompletionStage<Void> distrustSnapshot() {
    return CompletableFuture.allOf();
  }

  /**
   * Registers a handler for the case that the engine learns from other members that this member has
   * {@linkplain ConsensusException#isLogLost lost its log}. Without a handler, the engine
   * terminates the process. Call this method before {@link #start} or {@link #fetchSnapshot}. If
   * {@code takesOver} returns true, the engine sends no further message, and the caller stops the
   * engine. An engine may ignore this registration.
   *
   * @param takesOver the handler. It is called on a lane or within those methods, and must not
   *     block
   */
  default void whenLogIsLost(Predicate<ConsensusException> takesOver) {}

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
