// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.consensus;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;

/**
 * Receives a snapshot, and builds the new state alongside the state that still serves clients
 * (C13-C15).
 *
 * <p><b>Threads.</b> One lane of the engine, except {@link #install}. <b>Blocking.</b> All may wait
 * for storage. <b>Failure.</b> An exception ends the transfer, not the member, unless {@link
 * #install} throws it.
 */
@OnLane("snapshot")
public interface SnapshotSink extends AutoCloseable {
  /**
   * Where an earlier transfer stopped, to be passed to {@link StateMachine#sendSnapshot} of the
   * current sender; empty to start from the beginning.
   */
  Bytes resumeFrom();

  /**
   * Accepts the next part.
   *
   * @throws RuntimeException if it is damaged or does not follow the previous part
   */
  void accept(Bytes part);

  /**
   * Verifies the snapshot after its last part and makes it durable, still alongside the current
   * state.
   *
   * @return its position in the log; the same as the sender's {@link SnapshotSource#point}
   */
  AppliedPoint complete();

  /**
   * Replaces the current state with the snapshot. Called on the apply lane after {@link #complete},
   * when the engine's log has durably recorded the point (C15). An exception ends the process.
   */
  @OnLane("apply")
  void install();

  /**
   * Aborts the transfer. Parts that have arrived may be kept for {@link #resumeFrom}. Not called
   * after install.
   */
  @Override
  void close();
}
