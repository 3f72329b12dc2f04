// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.directory;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.StorageEngine;
import java.util.Optional;

/**
 * The engines of a member: the one in use, and the next one while a snapshot is being received.
 *
 * <p><b>Threads.</b> Only one thread calls the methods at a time: the snapshot lane, or a lane that
 * cleans up between two transfers. {@link #switchToNext} is called on the apply lane; the action
 * that it returns may run on any lane that may block. <b>Blocking.</b> Every method may wait for
 * the disk. <b>Failure.</b> {@link io.cairn.spi.storage.StorageException}.
 */
@OnLane("snapshot")
public interface EngineHome {
  /**
   * Whether an engine for an incoming snapshot exists. It may belong to a running transfer or be
   * left over from an earlier one.
   */
  boolean hasNext();

  /**
   * Opens the engine that receives the next snapshot. An engine left over from an earlier transfer
   * is reused; otherwise the engine is empty.
   */
  StorageEngine openNext();

  /**
   * Removes the engine for an incoming snapshot, if there is one. The caller must have closed that
   * engine.
   */
  void discardNext();

  /** The free disk space that is available to engines. */
  long freeBytes();

  /**
   * Records durably that the next engine holds the complete snapshot up to the entry {@code
   * appliedIndex}. Call this method after the engine's durability barrier. After a restart, the
   * member switches to this engine if the log has also recorded {@code appliedIndex}.
   */
  void completeNext(long appliedIndex);

  /**
   * Switches to the next engine, which must be complete. The switch is durable when this method
   * returns.
   *
   * @return an action that removes the former engine. Close that engine first, and then run the
   *     action on any lane that may block
   */
  @OnLane("apply")
  Runnable switchToNext();

  /**
   * Returns where the image of the key index is stored for the current engine. The result is always
   * empty if the member keeps no image. This method does not block.
   */
  @OnLane("apply")
  default Optional<ImageLocation> imageLocation() {
    return Optional.empty();
  }
}
