// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.consensus;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Sends a snapshot to another member, in parts (C13, C14).
 *
 * <p><b>Threads.</b> One lane of the engine. <b>Blocking.</b> {@link #next} may read from storage.
 * <b>Failure.</b> An exception aborts the transfer, and the member keeps running.
 */
@OnLane("snapshot")
public interface SnapshotSource extends AutoCloseable {
  /**
   * Returns the next snapshot part, or null after the last part. A part is at most about 1 MiB. The
   * state machine keeps applying entries during the transfer, so the snapshot's log position is not
   * known until the last parts are produced.
   */
  @Nullable Bytes next();

  /**
   * Whether the state grows about as fast as it is sent, so that a throttled transfer might never
   * finish. Once the result is true, it stays true.
   */
  boolean fallsBehind();

  /**
   * Returns the log position that the sent snapshot reflects.
   *
   * @throws IllegalStateException before {@link #next} has returned null
   */
  AppliedPoint point();

  /**
   * Releases the source's resources. This method may be called before the whole snapshot has been
   * read.
   */
  @Override
  void close();
}
