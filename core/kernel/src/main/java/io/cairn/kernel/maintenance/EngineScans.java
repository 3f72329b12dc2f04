// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.kernel.backup.BucketSource;
import io.cairn.kernel.backup.DatabaseContent;
import io.cairn.kernel.backup.DatabaseStream;
import io.cairn.kernel.maintenance.EngineScan.Progress;
import io.cairn.kernel.state.FlushedEngine;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.BackupStream;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Runs the scans for hashes and backups, which read large parts of the engine. A scan first waits
 * until all state published before the request has been flushed to the engine. It then opens its
 * own view. The scans take turns on the background lane.
 */
@ThreadSafe
final class EngineScans {
  /** The maximum number of open views. Each view keeps the engine from reusing space. */
  static final int OPEN_MAX = 16;

  private final FlushedEngine flushed;
  private final Lane lane;
  private final EventLog log;

  // Guarded by this.
  private final Set<DatabaseStream> streams = new LinkedHashSet<>();
  private int open;
  private boolean stopping;
  private boolean areBackupsStopped;
  private @Nullable Runnable afterBackups;

  // Completed once, when the last view is closed.
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();

  EngineScans(FlushedEngine flushed, Lane lane, EventLog log) {
    this.flushed = flushed;
    this.lane = lane;
    this.log = log;
  }

  /** Runs the scan that {@code opener} creates. The future completes on the background lane. */
  <R> CompletableFuture<R> read(Caller.Call call, EngineScan.Opener<R> opener) {
    CompletableFuture<R> future = new CompletableFuture<>();
    Reason refusal = admit();
    if (refusal != null) {
      future.completeExceptionally(new StoreException(refusal));
    } else {
      new Run<>(call, opener, future).whenFlushed();
    }
    return future;
  }

  /** Opens a backup of the current state. The future completes on the background lane. */
  CompletableFuture<BackupStream> backup(Caller.Call call) {
    CompletableFuture<BackupStream> future = new CompletableFuture<>();
    Reason refusal = admit();
    if (refusal != null) {
      future.completeExceptionally(new StoreException(refusal));
    } else {
      lane.whenDone(flushed.flush(), (_, _) -> openBackup(call, future));
    }
    return future;
  }

  /**
   * Cancels open scans and refuses new ones. Completes when no view is open any more; the
   * background lane must run until then.
   */
  CompletableFuture<Void> stop() {
    boolean idle;
    synchronized (this) {
      stopping = true;
      idle = open == 0;
    }
    if (idle) {
      stopped.complete(null);
    }
    stopBackups();
    return stopped;
  }

  /** Cancels all backups in progress. Backups that start later are cancelled too. */
  void stopBackups() {
    List<DatabaseStream> left;
    synchronized (this) {
      areBackupsStopped = true;
      left = List.copyOf(streams);
    }
    left.forEach(DatabaseStream::close);
  }

  /** If a backup is running, runs {@code action} when no view is open. The last call wins. */
  synchronized void afterBackups(Runnable action) {
    if (!streams.isEmpty()) {
      afterBackups = action;
    }
  }

  private synchronized @Nullable Reason admit() {
    if (stopping) {
      return new Reason.Stopped();
    }
    if (open == OPEN_MAX) {
      return new Reason.ResponsesExhausted();
    }
    open++;
    return null;
  }

  private void release() {
    boolean last;
    synchronized (this) {
      open--;
      last = stopping && open == 0;
      if (open == 0 && afterBackups != null && !stopping) {
        lane.execute(afterBackups);
        afterBackups = null;
      }
    }
    if (last) {
      stopped.complete(null);
    }
  }

  /** Returns the reason to abort the scan, or null if the scan may continue. */
  private synchronized @Nullable Reason ends(Caller.Call call) {
    if (stopping) {
      return new Reason.Stopped();
    }
    return call.ended() ? new Reason.CallCanceled() : null;
  }

  private void openBackup(Caller.Call call, CompletableFuture<BackupStream> future) {
    Reason end = ends(call);
    if (end != null) {
      release();
      future.completeExceptionally(new StoreException(end));
      return;
    }
    StorageView view = null;
    List<BucketSource> content;
    try {
      view = flushed.engine().view();
      content = DatabaseContent.of(view);
    } catch (RuntimeException | Error e) {
      if (view != null) {
        view.close();
      }
      release();
      future.completeExceptionally(failed(e));
      return;
    }
    DatabaseStream stream = new DatabaseStream(view, content, lane, log, this::failed, this::ended);
    synchronized (this) {
      streams.add(stream);
      end = areBackupsStopped ? new Reason.Stopped() : null;
    }
    if (end != null) {
      stream.close();
    }
    call.onEnd(stream::close);
    future.complete(stream);
  }

  private void ended(DatabaseStream stream) {
    synchronized (this) {
      streams.remove(stream);
    }
    release();
  }

  private StoreException failed(Throwable e) {
    log.error("failed to read the store", field("error", e.toString()));
    if (e instanceof StorageException.Damaged damage) {
      flushed.damaged(damage);
    }
    return new StoreException(new Reason.Internal(e.toString()));
  }

  /** A running scan and the engine view that it reads. */
  @OnLane("background")
  private final class Run<R> {
    private final Caller.Call call;
    private final EngineScan.Opener<R> opener;
    private final CompletableFuture<R> future;
    private @Nullable StorageView view;
    private @Nullable EngineScan<R> read;

    Run(Caller.Call call, EngineScan.Opener<R> opener, CompletableFuture<R> future) {
      this.call = call;
      this.opener = opener;
      this.future = future;
    }

    @OnLane("any")
    void whenFlushed() {
      lane.whenDone(flushed.flush(), (_, _) -> step());
    }

    private void step() {
      Reason end = ends(call);
      if (end != null) {
        refuse(new StoreException(end));
        return;
      }
      try {
        switch (reading().step()) {
          case Progress.More<R> _ -> lane.execute(this::step);
          case Progress.Done<R>(R result) -> {
            close();
            release();
            future.complete(result);
          }
        }
      } catch (StoreException refusal) {
        refuse(refusal);
      } catch (RuntimeException | Error e) {
        refuse(failed(e));
      }
    }

    private EngineScan<R> reading() {
      EngineScan<R> present = read;
      if (present == null) {
        StorageView opened = flushed.engine().view();
        view = opened;
        present = opener.open(opened);
        read = present;
      }
      return present;
    }

    private void refuse(StoreException refusal) {
      close();
      release();
      future.completeExceptionally(refusal);
    }

    private void close() {
      EngineScan<R> reading = read;
      StorageView opened = view;
      read = null;
      view = null;
      if (reading != null) {
        reading.close();
      }
      if (opened != null) {
        opened.close();
      }
    }
  }
}
