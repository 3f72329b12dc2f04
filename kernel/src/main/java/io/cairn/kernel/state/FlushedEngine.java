// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import java.util.concurrent.CompletableFuture;

/** The engine, which follows the published state with a delay. */
@ThreadSafe
public interface FlushedEngine {
  /**
   * Flushes without delay. The future completes on the flush lane once everything that was
   * published before the call is committed. A view that is opened afterwards contains all that
   * data.
   */
  CompletableFuture<Void> flush();

  /** The engine, for views, sizes and reclaiming; only the flush lane commits. */
  StorageEngine engine();

  /** The last entry whose effects survive a power failure without the log. */
  long durableIndex();

  /**
   * Reports a damaged record. A reader of the engine calls this method, on any thread, before it
   * fails its request. The member then leaves service if the rest of the cluster can continue
   * without the member.
   */
  void damaged(StorageException.Damaged damage);
}
