// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.consensus;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import java.util.List;

/**
 * Applies committed entries in order (C1, C2, C9).
 *
 * <p><b>Threads.</b> The apply lane, unless a method's documentation names another lane.
 * <b>Blocking.</b> A call that applies entries may block while the unflushed state is at its size
 * limit. <b>Failure.</b> The state machine must handle every entry: any exception terminates the
 * process.
 */
@OnLane("apply")
public interface StateMachine {
  /**
   * Returns the log position of the recovered state. The engine calls this once, before any other
   * method.
   */
  AppliedPoint appliedPoint();

  /**
   * Applies committed entries, publishes the outcome and then completes their proposals.
   *
   * @param entries one or more entries, in index order without gaps; the engine may reuse the list
   *     after the call returns
   */
  void apply(List<CommittedEntry> entries);

  /**
   * Announces a committed entry before it is queued for {@link #apply}. An engine announces all
   * entries in order, from one lane, or none. Without announcements, the renewal of a lease waits
   * until all committed entries are applied. This method must not block.
   *
   * @param payload the command; empty for any other entry
   */
  @OnLane("any")
  void committed(long index, Bytes payload);

  /**
   * Applies a configuration entry.
   *
   * @return whether the change takes effect; the result is the same on every member
   */
  boolean applyChange(CommittedEntry entry, ConfigurationChange change);

  /** Called whenever the leader changes. */
  void leadership(Leadership leadership);

  /**
   * Begins to send a snapshot to another member (C13).
   *
   * @param resumeFrom the receiving member's {@link SnapshotSink#resumeFrom}
   */
  @OnLane("snapshot")
  SnapshotSource sendSnapshot(Bytes resumeFrom);

  /** Begins to receive a snapshot (C13). Only one snapshot is received at a time. */
  @OnLane("snapshot")
  SnapshotSink receiveSnapshot();

  /**
   * The highest log index whose effects the state machine has stored durably. Entries up to this
   * index need no replay after a power cut (C10).
   */
  @OnLane("any")
  long durableIndex();

  /**
   * Makes all applied entries durable, and blocks until then. An engine with a shared log calls
   * this when the member may hold the last copy of these entries.
   */
  void makeDurable();

  /** Like {@link #makeDurable}, but may finish in the background. */
  void beginMakingDurable();

  /** The revision of the applied state as clients see it, or 0 if the state has no revisions. */
  long revision();

  /**
   * Whether this state machine currently accepts committed commands before they are durable in this
   * member's log (C1). If so, the state machine stores its state only up to the index passed to
   * {@link #logged}. The engine calls this method often, so the call must be cheap.
   */
  @OnLane("any")
  boolean appliesBeforeLogged();

  /**
   * Reports that this member's log durably holds the committed entries up to {@code index}. An
   * engine that uses {@link #appliesBeforeLogged} calls this before its first {@link #apply}, and
   * whenever the index grows. This method must not block.
   */
  @OnLane("any")
  void logged(long index);
}
