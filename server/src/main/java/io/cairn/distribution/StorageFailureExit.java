// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.environment.HaltingExit;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.StorageException;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import org.jspecify.annotations.Nullable;

/**
 * Terminates the process at once, except after a failure of the storage engine. The log is intact
 * in that case, so a leader first transfers leadership, and clients need not wait for an election.
 */
@ThreadSafe
@Singleton
final class StorageFailureExit implements ProcessExit {
  private final EventLog log;
  private final ProcessExit halt;

  // Written by the server when its store is open, read by a lane that fails.
  private volatile @Nullable Runnable handOver;

  @Inject
  StorageFailureExit(EventLog log) {
    this(log, new HaltingExit(log));
  }

  StorageFailureExit(EventLog log, ProcessExit halt) {
    this.log = log;
    this.halt = halt;
  }

  /**
   * Registers the action that transfers leadership. It must return when another member leads, or
   * after a timeout.
   */
  void handOverWith(Runnable bounded) {
    handOver = bounded;
  }

  @Override
  public Error fail(String what, Throwable cause) {
    if (!(cause instanceof StorageException failure)) {
      throw halt.fail(what, cause);
    }
    String message = "the storage engine failed, so this member stops: " + remedy(failure);
    log.error(message, field("error", failure.toString()));
    Runnable first = handOver;
    if (first != null) {
      first.run();
    }
    throw halt.fail(message, cause);
  }

  private static String remedy(StorageException failure) {
    return switch (failure) {
      case StorageException.Full _ -> "free some space on its disk, then start it again";
      case StorageException.Damaged _ ->
          "its data is damaged; check the disk, remove the member and add it again with an empty"
              + " data directory, or restore a backup if it is the only one";
      case StorageException.Failed _, StorageException.InUse _, StorageException.Refused _ ->
          "check its disk and the error, then start it again";
    };
  }
}
