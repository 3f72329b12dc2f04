// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.consensus;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;

/**
 * Receives a snapshot, and builds the new state alongside the state that still serves clients
 * (C13-C15).
 *
 * <p><b>Threads.</b> One lane of the engine, except {@link #install}. <b>Blocking.</b> Every method
 * may wait for storage. <b>Failure.</b> An exception from {@link #install} terminates the process.
 * Any other exception only aborts the transfer.
 */
@OnLane("snapshot")
public interface SnapshotSink extends AutoCloseable {
  /**
   * Returns the position at which an earlier transfer stopped, or an empty value to start from the
   * beginning. The engine forwards the result to the sending member, which passes it to {@link
   * StateMachine#sendSnapshot}.
   */
  Bytes resumeFrom();

  /**
   * Accepts the next snapshot part.
   *
   * @throws RuntimeException if the part is damaged or does not follow the previous part
   */
  void accept(Bytes part);

  /**
   * Verifies the snapshot and makes it durable, without replacing the current state. Called after
   * the last part.
   *
   * @return the snapshot's position in the log, which equals the sender's {@link
   *     SnapshotSource#point}
   */
  AppliedPoint complete();

  /**
   * Replaces the current state with the snapshot. Called on the apply lane after {@link #complete},
   * when the engine's log has durably recorded the snapshot's position (C15). An exception
   * terminates the process.
   */
  @OnLane("apply")
  void install();

  /**
   * Aborts the transfer. Parts that have arrived may be kept for {@link #resumeFrom}. This method
   * is not called after {@link #install}.
   */
  @Override
  void close();
}
