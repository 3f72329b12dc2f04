// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.consensus;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import java.util.List;

/**
 * Applies committed entries in order (C1, C2, C9).
 *
 * <p><b>Threads.</b> The apply lane, except for the methods that name another one. <b>Blocking.</b>
 * Applying may wait when unflushed state has reached its bound. <b>Failure.</b> Applying must
 * handle every entry: any exception terminates the process.
 */
@OnLane("apply")
public interface StateMachine {
  /** The position in the log of the recovered state; called once, before anything else. */
  AppliedPoint appliedPoint();

  /**
   * Applies committed entries, publishes the outcome and then completes their proposals.
   *
   * @param entries at least one, ascending without gaps; the list belongs to the engine again when
   *     the call returns
   */
  void apply(List<CommittedEntry> entries);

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

  /** Begins to receive a snapshot (C13). Only one is received at a time. */
  @OnLane("snapshot")
  SnapshotSink receiveSnapshot();

  /** The highest index whose effects survive a power cut without the log (C10). */
  @OnLane("any")
  long durableIndex();

  /**
   * Whether this state machine currently accepts committed commands that this member's log does not
   * hold durably yet (C1). It then stores no state beyond the index of {@link #logged}. The engine
   * asks often, so the call must be cheap.
   */
  @OnLane("any")
  default boolean appliesBeforeLogged() {
    return false;
  }

  /**
   * Reports that this member's log durably holds the committed entries up to {@code index}. An
   * engine that uses {@link #appliesBeforeLogged} calls this before its first {@link #apply}, and
   * whenever the index grows. Must not block.
   */
  @OnLane("any")
  default void logged(long index) {}
}
