// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageView;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * Keeps a reclaim from filling the disk (S10). LMDB and SQLite reuse no space that an open view can
 * read, so packing would then copy the whole store.
 */
@ThreadSafe
public final class PackingGuard {
  /** Each time the files have grown by this much, packing waits for the views that are open. */
  public static final long GROWTH_BYTES = 8 << 20;

  /** The disk space that is left for commits and the consensus log. */
  public static final long RESERVE_BYTES = 32 << 20;

  private static final Duration VIEW_TIMEOUT = Duration.ofSeconds(10);

  private static final long POLL_NANOS = 10_000_000;

  private final Set<StorageView> views = ConcurrentHashMap.newKeySet();

  private final Path directory;
  private final LongSupplier nanoTime;

  // Any thread may set this flag. The reclaiming thread reads it between steps.
  private volatile boolean stopped;

  /** The smallest size of the files since the last wait. Only the reclaiming thread uses it. */
  private long baseBytes;

  /** Creates the guard of the engine in this directory. */
  public PackingGuard(Path directory, LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.directory = directory;
  }

  /** Notes a view that the engine has opened. */
  public void opened(StorageView view) {
    views.add(view);
  }

  /** Notes that a view has released its state. */
  public void released(StorageView view) {
    views.remove(view);
  }

  /** Begins a reclaim. */
  public void begin() {
    baseBytes = Long.MAX_VALUE;
  }

  /** Ends a running reclaim at its next step, and admits no later one. */
  public void stop() {
    stopped = true;
  }

  /** Returns when the next step may run, or false if the member is stopping. */
  public boolean admitsStep(long fileBytes, long usableBytes) {
    if (usableBytes < RESERVE_BYTES && !stopped) {
      throw full(
          "only %d MiB are free, and %d are needed; free space on its file system"
              .formatted(usableBytes >> 20, RESERVE_BYTES >> 20));
    }
    baseBytes = Math.min(baseBytes, fileBytes);
    if (fileBytes - baseBytes > GROWTH_BYTES) {
      baseBytes = fileBytes;
      List<StorageView> old = List.copyOf(views);
      long begun = nanoTime.getAsLong();
      while (!stopped && !Collections.disjoint(views, old)) {
        if (nanoTime.getAsLong() - begun > VIEW_TIMEOUT.toNanos()) {
          throw full(
              "a backup, a snapshot or a hash is reading an older state, so the files would grow;"
                  + " wait until it has finished");
        }
        LockSupport.parkNanos(POLL_NANOS);
      }
    }
    return !stopped;
  }

  private StorageException full(String why) {
    return new StorageException.Full(
        "stopped reclaiming space in '" + directory + "': " + why + ", then defragment again",
        new FileSystemException(directory.toString(), null, "too little space"));
  }
}
