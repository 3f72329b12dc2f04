// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.core;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The work that the caller must do after a step of the Raft core. The work must be done in the
 * order listed below. The caller owns the lists.
 *
 * @param persist entries and hard state to make durable, or null for none
 * @param send messages to other members
 * @param apply committed entries for the state machine to apply
 * @param reads read requests that may be answered
 * @param dropped proposals and reads that were abandoned, with the reason
 * @param role the role of this member after the step
 * @param pages requests to read entries from the log, because their content is not in memory
 * @param snapshots members that need a snapshot
 */
public record Effects(
    @Nullable Persist persist,
    List<Outgoing> send,
    List<Entry> apply,
    List<ReadReady> reads,
    List<Dropped> dropped,
    RoleView role,
    List<Page> pages,
    List<Long> snapshots) {

  /**
   * A request to write data to the log and then sync it. The data must be written in the order
   * listed below.
   *
   * @param token identifies this request, and is returned to the core in {@link Input.Persisted}
   * @param hardState the state as of this step
   * @param snapshot the snapshot that replaces the whole log, or null
   * @param truncateFrom the index from which previously persisted entries are discarded; 0 for none
   * @param entries the entries to append after any truncation
   */
  public record Persist(
      long token,
      HardState hardState,
      @Nullable SnapshotPoint snapshot,
      long truncateFrom,
      List<Entry> entries) {}

  /**
   * A message to send.
   *
   * @param after the token of the log write that must be durable before the message is sent; 0 for
   *     none
   */
  public record Outgoing(Message message, long after) {}

  /**
   * Reports that a linearizable read may proceed once the entry at {@code index} has been applied.
   */
  public record ReadReady(Object origin, long index) {}

  /**
   * Reports that a proposal, a membership change or a read was abandoned.
   *
   * @param index the index that its entry had, or 0 if nothing was appended
   * @param term the term of that entry, or 0
   */
  public record Dropped(Object origin, DropReason reason, long index, long term) {}

  /** The reason why a proposal, a membership change or a read was abandoned. */
  public enum DropReason {
    /**
     * This member is not the leader, or its term is not the expected term. Nothing was appended.
     */
    NOT_LEADER,
    /** Leadership is being transferred, or a transfer is about to begin. Nothing was appended. */
    TRANSFERRING,
    /** Too many proposals are uncommitted. Nothing was appended. */
    OVERLOADED,
    /** Another membership change is not applied yet. Nothing was appended. */
    CHANGE_PENDING,
    /** The new leader has not committed an entry of its own term yet. Nothing was appended. */
    TERM_START_PENDING,
    /**
     * The proposal's log entry has been overwritten. The proposal is not necessarily lost, because
     * a later leader may still have the entry and restore it. The loss is final once a different
     * entry is committed at that index.
     */
    DISPLACED,
    /**
     * A snapshot has replaced the log that held the proposal. The proposal may or may not have been
     * applied.
     */
    UNKNOWN,
    /** The leader changed while a read waited. */
    LEADER_CHANGED
  }

  /** The roles of a member. */
  public enum RoleKind {
    /** The member follows a leader, or is waiting for one to be elected. */
    FOLLOWER,
    /** The member is collecting pre-votes to find out whether it could win an election. */
    PRE_CANDIDATE,
    /** The member is collecting votes in an election. */
    CANDIDATE,
    /** The member is the leader. */
    LEADER
  }

  /**
   * A member's role and its view of the cluster.
   *
   * @param leader the leader it knows of, or 0
   * @param ready whether it leads and has committed an entry of its own term
   * @param commit the commit index
   */
  public record RoleView(RoleKind kind, long leader, long term, boolean ready, long commit) {}

  /**
   * A request to read up to {@code bytesMax} bytes of entries from the log, starting at index
   * {@code from}. The entries will be sent to member {@code to}, or applied locally if {@code to}
   * is this member's own ID.
   */
  public record Page(long to, long from, int bytesMax) {}
}
