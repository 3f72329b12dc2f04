// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.storage;

import io.cairn.spi.environment.ThreadSafe;
import java.util.List;

/**
 * A set of ordered tables that survives a crash at any instruction (S1-S14).
 *
 * <p><b>Threads.</b> {@link #view}, {@link #size} and {@link #close} may be called from any thread.
 * {@link #commit} and {@link #barrier} are called by one thread at a time; {@link #reclaim} may run
 * concurrently on another thread. Any number of views may be open meanwhile.
 *
 * <p><b>Blocking.</b> Every method may block on I/O; none may be called on an event loop.
 *
 * <p><b>Ownership.</b> Bytes passed in belong to the caller again when the call returns; returned
 * bytes belong to the caller. A view pins resources until it is closed.
 *
 * <p><b>Failure.</b> Methods throw {@link StorageException} and nothing else. After a failed commit
 * or barrier the engine refuses all further work (S7).
 */
@ThreadSafe
public interface StorageEngine extends AutoCloseable {
  /** Opens a stable view of everything committed so far (S2). */
  StorageView view();

  /**
   * Applies the mutations in {@code batch} atomically and in order (S3). Until the next barrier, a
   * crash may lose the batch (S4).
   */
  void commit(List<Mutation> batch);

  /** Returns once everything committed before the call is on stable media (S4). */
  void barrier();

  /** The space that the engine uses; cheap enough to be called several times a second. */
  StorageSize size();

  /**
   * Returns unused space to the file system, as far as the engine can do so online (S10). The call
   * blocks until it is done, which may take a long time.
   *
   * @throws StorageException.Full if it has stopped for a short disk or an open view
   */
  void reclaim();

  /**
   * Asks the running {@link #reclaim} call and all later ones to return early, because the member
   * is stopping. Commits and reads must continue to work. Any thread may call this method, and it
   * does not block. By default it does nothing, so the stop waits for the running call.
   *
   * @throws StorageException.Refused optionally, if the engine has failed or is closed
   */
  default void stopReclaiming() {}

  /** Closes the engine and releases all its resources (S11). */
  @Override
  void close();
}
