// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.snapshot;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.kernel.directory.EngineHome;
import io.cairn.kernel.state.State;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.store.Bytes;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The engine into which a snapshot is received, during and between transfers.
 *
 * <table>
 *   <caption>States of the engine</caption>
 *   <tr><th>state</th><th>becomes</th><th>because</th></tr>
 *   <tr><td>nothing</td><td>in use</td><td>a transfer begins</td></tr>
 *   <tr><td>in use</td><td>left over</td><td>the transfer was interrupted; the next one resumes
 * </td></tr>
 *   <tr><td>in use</td><td>nothing</td><td>the snapshot was installed, cannot be used, or has
 *       filled the disk</td></tr>
 *   <tr><td>left over</td><td>in use</td><td>a transfer begins</td></tr>
 *   <tr><td>left over</td><td>nothing</td><td>a leader has brought the member up to date by log
 *       entries, so no transfer will follow</td></tr>
 * </table>
 *
 * <p>A leftover engine can be as large as the cluster's data, and is found again at the next start.
 */
final class NextEngine {
  private static final long NONE = -1;

  /**
   * A safety margin, in percent. If a transfer fills the disk, the next transfer requires as much
   * free space as the failed transfer used, plus this margin.
   */
  private static final int HEADROOM_PERCENT = 10;

  /**
   * After a transfer has filled the disk, further transfers are refused unless more space is free.
   * However, the snapshot may become smaller over time, so each refusal lowers the required space
   * by the fraction {@code 1 / SHRINKS_BY}. The leader retries once a second, so a transfer is
   * accepted again after about 16 minutes.
   */
  private static final int SHRINKS_BY = 10_000;

  private final EngineHome home;
  private final long cluster;
  private final LongSupplier committed;
  private final Lane lane;
  private final EventLog log;

  /**
   * The commit index at the start of the last interrupted transfer; {@link #NONE} if no such
   * transfer has left data. If the member commits a later entry, it no longer needs a snapshot, and
   * the leftover data is obsolete. To detect this, the apply lane compares this field with the
   * applied index of each published state. The field is written by the apply lane and by the lanes
   * that open or remove the leftover data.
   */
  private final AtomicLong remainsSince = new AtomicLong(NONE);

  // Guarded by this. The thread that sets `busy` owns the engine until `busy` is cleared.
  private boolean busy;
  private @Nullable StorageEngine open;
  private long begunAt;
  private long freeBytesAtBegin;

  /**
   * The bytes that the last transfer wrote before the disk was full; 0 if it did not fill the disk.
   */
  private long tookBytes;

  /**
   * Creates an instance that keeps the receiving engine in {@code home}.
   *
   * @param committed supplies this member's commit index
   * @param lane the lane on which a leftover engine is removed; the removal may take a long time
   */
  NextEngine(EngineHome home, long cluster, LongSupplier committed, Lane lane, EventLog log) {
    this.home = home;
    this.cluster = cluster;
    this.committed = committed;
    this.lane = lane;
    this.log = log;
  }

  /** The state in which an abandoned transfer leaves the receiving engine. */
  enum Remains {
    /** The engine is kept, so that the next transfer can resume where this transfer stopped. */
    KEPT,
    /** The engine has failed. Its content is known only after it has been reopened. */
    CLOSED,
    /** The engine's content cannot be used. */
    DISCARDED,
    /** The engine has filled the disk. */
    FULL
  }

  /**
   * The engine that receives a snapshot, and the point at which to resume if an earlier transfer
   * was interrupted.
   */
  record Opened(StorageEngine engine, ResumePoint progress) {}

  /**
   * Checks whether a snapshot transfer left data behind before the last restart. Call this method
   * after consensus has recovered its log.
   */
  void start() {
    if (home.hasNext()) {
      remainsSince.set(committed.getAsLong());
    }
  }

  /** Whether a transfer is using the engine, or a leftover engine is being removed. */
  synchronized boolean isBusy() {
    return busy;
  }

  /**
   * Opens the engine for a transfer. Call {@link #leave} or {@link #installed} when the transfer
   * ends.
   */
  Opened begin() {
    long needed;
    synchronized (this) {
      if (busy) {
        throw new IllegalStateException("another snapshot is already being received");
      }
      busy = true;
      needed = tookBytes + tookBytes / 100 * HEADROOM_PERCENT;
    }
    boolean begun = false;
    try {
      remainsSince.set(NONE);
      long freeBytes = home.freeBytes();
      if (freeBytes < needed) {
        refused();
        throw new IllegalStateException(
            ("the disk has %d MiB free, but the snapshot needs more than %d MiB; free "
                    + "some space, and the transfer is retried automatically")
                .formatted(freeBytes >> 20, needed >> 20));
      }
      long committedIndex = committed.getAsLong();
      Opened opened = open(takeOpen());
      synchronized (this) {
        begunAt = committedIndex;
        freeBytesAtBegin = freeBytes;
        tookBytes = 0;
      }
      begun = true;
      return opened;
    } finally {
      if (!begun) {
        release();
      }
    }
  }

  /** Returns the engine that an interrupted transfer left open. The caller must close it. */
  private synchronized @Nullable StorageEngine takeOpen() {
    StorageEngine left = open;
    open = null;
    return left;
  }

  private synchronized void refused() {
    tookBytes -= tookBytes / SHRINKS_BY + 1;
  }

  private Opened open(@Nullable StorageEngine left) {
    @Nullable StorageEngine engine = left;
    try {
      engine = engine == null ? home.openNext() : engine;
      ResumePoint progress = IncomingSnapshot.progressOf(engine, cluster);
      if (progress != null) {
        return new Opened(engine, progress);
      }
    } catch (StorageException.InUse inUse) {
      throw inUse;
    } catch (StorageException unusable) {
      log.warn(
          "cannot resume an interrupted snapshot transfer; starting over",
          field("error", unusable.toString()));
    }
    if (engine != null) {
      engine.close();
    }
    home.discardNext();
    return new Opened(home.openNext(), new ResumePoint(cluster, 0, -1, 0, Bytes.EMPTY));
  }

  /** Replaces the engine of the running transfer by an empty one. */
  StorageEngine openAnew(StorageEngine engine) {
    engine.close();
    home.discardNext();
    return home.openNext();
  }

  /** Called when a transfer has ended and its snapshot was not installed. */
  void leave(StorageEngine engine, Remains remains) {
    try {
      switch (remains) {
        case KEPT -> {
          synchronized (this) {
            open = engine;
          }
        }
        case CLOSED -> engine.close();
        case DISCARDED -> discard(engine);
        case FULL -> {
          engine.close();
          long freeBytes = home.freeBytes();
          synchronized (this) {
            tookBytes = Math.max(0, freeBytesAtBegin - freeBytes);
          }
          home.discardNext();
        }
      }
    } catch (StorageException e) {
      logFailedRemoval(e);
    } finally {
      // Set remainsSince and clear `busy` atomically. Otherwise removeRemains could run in between,
      // assume that a new transfer has begun, and skip the removal.
      synchronized (this) {
        if (remains == Remains.KEPT || remains == Remains.CLOSED) {
          remainsSince.set(begunAt);
        }
        release();
      }
    }
  }

  /** Records that the received snapshot is in use. */
  void installed() {
    release();
  }

  /**
   * Removes a leftover engine that no transfer will resume. Called on the apply lane for each
   * published state.
   */
  void published(State state) {
    long since = remainsSince.get();
    if (since != NONE && state.appliedIndex() > since && remainsSince.compareAndSet(since, NONE)) {
      lane.execute(this::removeRemains);
    }
  }

  private void removeRemains() {
    synchronized (this) {
      if (busy) {
        return; // Another transfer has begun meanwhile.
      }
      busy = true;
    }
    try {
      discard(takeOpen());
      log.info(
          "removed an interrupted snapshot transfer, because the member has caught up from"
              + " the log");
    } catch (StorageException e) {
      logFailedRemoval(e);
    } finally {
      release();
    }
  }

  /**
   * Logs a failed removal. A leftover engine only wastes space, and the next transfer tries again
   * to remove it.
   */
  private void logFailedRemoval(StorageException failure) {
    log.warn(
        "failed to remove an interrupted snapshot transfer", field("error", failure.toString()));
  }

  private void discard(@Nullable StorageEngine engine) {
    if (engine != null) {
      engine.close();
    }
    home.discardNext();
  }

  private synchronized void release() {
    busy = false;
  }

  /**
   * Closes the engine of an interrupted transfer at shutdown. The engine stays on disk and is found
   * again at the next startup.
   */
  void close() {
    StorageEngine left = takeOpen();
    if (left != null) {
      left.barrier();
      left.close();
    }
  }
}
