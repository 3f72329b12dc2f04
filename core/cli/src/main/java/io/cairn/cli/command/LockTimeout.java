// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.command;

import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.files.DirectoryLock;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * How long a command waits for a stopping member to release the data directory.
 *
 * @param nanos the timeout, or 0 to wait indefinitely
 * @param err receives a message that the command is waiting
 */
public record LockTimeout(long nanos, PrintStream err) {
  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * Locks {@code directory}.
   *
   * @throws StorageException.InUse if another process still holds the lock when the timeout expires
   */
  public DirectoryLock acquire(Path directory) {
    long begun = System.nanoTime();
    boolean silent = true;
    while (true) {
      try {
        return DirectoryLock.acquire(directory);
      } catch (StorageException.InUse inUse) {
        long waited = System.nanoTime() - begun;
        if (nanos != 0 && waited >= nanos) {
          throw inUse;
        }
        if (silent && waited >= SILENT_NANOS) {
          silent = false;
          err.println("waiting: " + inUse.getMessage());
        }
        LockSupport.parkNanos(nanos > 0 ? Math.min(PERIOD_NANOS, nanos - waited) : PERIOD_NANOS);
      }
    }
  }
}
