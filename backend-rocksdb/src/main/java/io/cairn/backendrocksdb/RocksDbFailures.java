// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendrocksdb;

import io.cairn.spi.storage.StorageException;
import java.nio.file.Path;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Translates RocksDB errors into exceptions that operators can understand. */
final class RocksDbFailures {
  private RocksDbFailures() {}

  /** Translates the failure of operation {@code what} on the engine in {@code directory}. */
  static StorageException of(String what, Path directory, RocksDBException e) {
    String message = "cannot " + what + " in '" + directory + "': " + e.getMessage();
    Status status = e.getStatus();
    if (status == null) {
      return new StorageException.Failed(message, e);
    }
    if (status.getSubCode() == Status.SubCode.NoSpace || isOutOfSpace(e)) {
      return new StorageException.Full(
          message + "; free space on its file system, then restart", e);
    }
    return switch (status.getCode()) {
      case Corruption -> damaged(message, e);
      case IOError -> ofIo(message, e);
      case Ok,
          NotFound,
          NotSupported,
          InvalidArgument,
          MergeInProgress,
          Incomplete,
          ShutdownInProgress,
          TimedOut,
          Aborted,
          Busy,
          Expired,
          TryAgain,
          Undefined ->
          new StorageException.Failed(message, e);
    };
  }

  /**
   * Whether the error was caused by a lack of disk space. This method checks the message, because
   * the status code misses two cases: a quota is exceeded, or the disk fills up while the database
   * is being opened.
   */
  private static boolean isOutOfSpace(RocksDBException e) {
    String text = String.valueOf(e.getMessage());
    return text.contains("No space left on device") || text.contains("Disk quota exceeded");
  }

  /**
   * Translates an I/O error. RocksDB uses one code for all I/O errors, so only the message tells
   * them apart.
   */
  private static StorageException ofIo(String message, RocksDBException e) {
    // One of RocksDB's files refers to a file that is missing.
    return message.contains("No such file or directory")
        ? damaged(message, e)
        : new StorageException.Failed(message, e);
  }

  private static StorageException damaged(String message, RocksDBException e) {
    return new StorageException.Damaged(
        message
            + "; unless the member repairs itself, replace it, or restore a backup if it is the"
            + " only one",
        e);
  }
}
