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
   * Returns the index of the last entry that is durable in the engine. After a power failure, only
   * later entries need to be replayed from the log.
   */
  long durableIndex();

  /**
   * Reports a damaged record. Call this method, on any thread, before failing the request that read
   * the record. This member then takes itself out of service, provided that the remaining members
   * can keep the cluster running.
   */
  void damaged(StorageException.Damaged damage);
}
