// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import java.util.concurrent.CompletableFuture;

/** Gives access to the storage engine, whose content lags behind the published state. */
@ThreadSafe
public interface FlushedEngine {
  /**
   * Flushes without delay. The future completes on the flush lane once everything that was
   * published before the call is committed. A view that is opened afterwards contains all that
   * data.
   */
  CompletableFuture<Void> flush();

  /**
   * Returns the engine, so that the caller can open views, query sizes and reclaim space. Only the
   * {@link EngineFlusher} may commit to it.
   */
  StorageEngine engine();

  /**
   * Returns the index of the last entry that is durable in the engine, and so need not be replayed
   * from the log after a power failure.
   */
  long durableIndex();

  /**
   * Reports a damaged record. A reader of the engine calls this method, on any thread, before it
   * fails its request. The member then leaves service if the rest of the cluster can continue
   * without the member.
   */
  void damaged(StorageException.Damaged damage);
}
