// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import static io.cairn.spi.environment.EventLog.field;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.cairn.kernel.admission.SpaceAccount;
import io.cairn.kernel.state.FlushedEngine;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Makes the engine reclaim unused space in the background. If several requests are waiting, one
 * reclaim operation serves them all.
 */
@ThreadSafe
final class SpaceReclaimer {
  private final FlushedEngine flushed;
  private final Lane lane;
  private final SpaceAccount account;
  private final EventLog log;

  // The next reclaim operation, which has not started yet. It is waiting for a flush to finish or
  // for its turn on the lane.
  @GuardedBy("this")
  private @Nullable CompletableFuture<Void> waiting;

  // The stopping thread sets this flag, and the lane reads it.
  private volatile boolean stopped;

  SpaceReclaimer(FlushedEngine flushed, Lane lane, SpaceAccount account, EventLog log) {
    this.flushed = flushed;
    this.lane = lane;
    this.account = account;
    this.log = log;
  }

  /**
   * Reclaims the space that is unused at the time of the call. The future completes when the engine
   * has released as much of that space as it can.
   */
  CompletableFuture<Void> reclaim() {
    CompletableFuture<Void> mine = new CompletableFuture<>();
    synchronized (this) {
      if (waiting != null) {
        return waiting;
      }
      waiting = mine;
    }
    lane.whenDone(flushed.flush(), (_, _) -> run(mine));
    return mine;
  }

  /** Cancels the reclaiming, so that it does not delay the member's stop. */
  void stop() {
    stopped = true;
    try {
      flushed.engine().stopReclaiming();
    } catch (StorageException.Refused _) {
      // A failed or closed engine also refuses to reclaim.
    }
  }

  private void run(CompletableFuture<Void> mine) {
    synchronized (this) {
      waiting = null;
    }
    try {
      log.info("starting defragment", field("current-db-size-bytes", size()));
      flushed.engine().reclaim();
      if (stopped) {
        mine.completeExceptionally(new StoreException(new Reason.Stopped()));
        return;
      }
      log.info("finished defragment", field("current-db-size-bytes", size()));
    } catch (StorageException e) {
      log.error("failed to defragment", field("error", e.toString()));
      mine.completeExceptionally(new StoreException(new Reason.Internal(e.toString())));
      return;
    }
    mine.complete(null);
  }

  private long size() {
    return account.measure().allocatedBytes();
  }
}
