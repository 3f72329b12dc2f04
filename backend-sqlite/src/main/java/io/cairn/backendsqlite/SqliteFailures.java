// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendsqlite;

import io.cairn.spi.storage.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import org.sqlite.SQLiteException;

/** Translates SQLite errors into exceptions that operators can understand. */
final class SqliteFailures {
  /** The mask for SQLite's primary result code, which is the low byte of an extended code. */
  private static final int PRIMARY_CODE = 0xff;

  private static final int BUSY = 5;
  private static final int IO_ERROR = 10;
  private static final int CORRUPT = 11;
  private static final int FULL = 13;
  private static final int FORMAT = 24;
  private static final int NOT_A_DATABASE = 26;

  /**
   * The error code that SQLite returns when its WAL index cannot grow. The only possible cause is a
   * lack of space.
   */
  private static final int INDEX_SIZE = IO_ERROR | 19 << 8;

  private SqliteFailures() {}

  /** Translates the failure of operation {@code what} on the engine in {@code directory}. */
  static StorageException of(String what, Path directory, SQLException e) {
    String message =
        "cannot " + what + " in '" + directory.resolve(SqliteFile.DATA) + "': " + e.getMessage();
    int code = e instanceof SQLiteException ours ? ours.getResultCode().code : e.getErrorCode();
    if (code == INDEX_SIZE) {
      return full(message, e);
    }
    return switch (code & PRIMARY_CODE) {
      case FULL -> full(message, e);
      case CORRUPT, FORMAT, NOT_A_DATABASE ->
          new StorageException.Damaged(
              message
                  + "; unless the member repairs itself, replace it, or restore a backup if it is"
                  + " the only one",
              e);
      case BUSY ->
          new StorageException.Failed(
              message + "; another program has the file open; close that program", e);
      case IO_ERROR -> new StorageException.Failed(message + "; check the disk and its quotas", e);
      default -> new StorageException.Failed(message, e);
    };
  }

  /** Translates a failure of the backend's own file operations. */
  static StorageException of(String what, Path directory, IOException e) {
    String message = "cannot " + what + " in '" + directory + "': " + e.getMessage();
    return message.contains("No space left on device") || message.contains("quota exceeded")
        ? full(message, e)
        : new StorageException.Failed(message, e);
  }

  private static StorageException full(String message, Exception e) {
    return new StorageException.Full(message + "; free space on its file system, then restart", e);
  }
}
