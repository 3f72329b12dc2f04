// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendsqlite;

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

/**
 * Keeps a reclaim from filling the disk (S10). SQLite cannot reuse its log while an older view is
 * open, so packing would then copy the store into the log. The LMDB backend has the same rule.
 */
@ThreadSafe
final class PackingGuard {
  /** Each time the files have grown by this much, packing waits for the views that are open. */
  static final long GROWTH_BYTES = 8 << 20;

  /** The disk space that is left for commits and the consensus log. */
  static final long RESERVE_BYTES = 32 << 20;

  static final Duration VIEW_TIMEOUT = Duration.ofSeconds(10);

  private static final long POLL_NANOS = 10_000_000;

  /** The engine's open views. */
  final Set<StorageView> views = ConcurrentHashMap.newKeySet();

  private final Path directory;
  private final Duration timeout;

  // Any thread may set this flag. The reclaiming thread reads it between steps.
  private volatile boolean stopped;

  /** The smallest size of the files since the last wait. Only the reclaiming thread uses it. */
  private long baseBytes;

  PackingGuard(Path directory, Duration timeout) {
    this.directory = directory;
    this.timeout = timeout;
  }

  void begin() {
    baseBytes = Long.MAX_VALUE;
  }

  void stop() {
    stopped = true;
  }

  /** Returns when the next step may run, or false if the member is stopping. */
  boolean admitsStep(long fileBytes, long usableBytes) {
    if (usableBytes < RESERVE_BYTES && !stopped) {
      throw full(
          "only %d MiB are free, and %d are needed; free space on its file system"
              .formatted(usableBytes >> 20, RESERVE_BYTES >> 20));
    }
    baseBytes = Math.min(baseBytes, fileBytes);
    if (fileBytes - baseBytes > GROWTH_BYTES) {
      baseBytes = fileBytes;
      List<StorageView> old = List.copyOf(views);
      long begun = System.nanoTime();
      while (!stopped && !Collections.disjoint(views, old)) {
        if (System.nanoTime() - begun > timeout.toNanos()) {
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
