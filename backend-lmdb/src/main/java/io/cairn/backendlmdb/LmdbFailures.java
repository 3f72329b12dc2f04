// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendlmdb;

import io.cairn.spi.storage.StorageException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import org.lmdbjava.LmdbNativeException;

/**
 * Translates LMDB error codes into exceptions that operators can understand. Positive codes are
 * operating system error numbers.
 */
final class LmdbFailures {
  static final int NO_MEMORY = 12;

  private static final int IO_ERROR = 5;
  private static final int NO_SPACE = 28;
  private static final int FILE_TOO_LARGE = 27;
  private static final int QUOTA_LINUX = 122;
  private static final int QUOTA_MAC = 69;

  private static final int PAGE_NOTFOUND = -30797;
  private static final int CORRUPTED = -30796;
  private static final int VERSION_MISMATCH = -30794;
  private static final int INVALID = -30793;
  private static final int MAP_FULL = -30792;
  private static final int READERS_FULL = -30790;
  private static final int INCOMPATIBLE = -30784;

  /**
   * A disk with less free space than this counts as full. The value is below LMDB's largest single
   * write.
   */
  private static final long NEARLY_FULL_BYTES = 128 << 10;

  private LmdbFailures() {}

  /** Translates the failure of operation {@code what} on the engine in {@code directory}. */
  static StorageException of(LmdbNativeException cause, String what, Path directory) {
    return of(cause.resultCode(), cause, what, directory);
  }

  /**
   * Corrects the result code if the real cause is a full disk. A full file system causes a short
   * write, which LMDB reports as "input/output error". This method treats that error as a full disk
   * if almost no space is free.
   */
  static int meaning(int result, long usableBytes) {
    return result == IO_ERROR && usableBytes < NEARLY_FULL_BYTES ? NO_SPACE : result;
  }

  /** Translates a failure of the backend's own file operations. */
  static StorageException of(IOException e, String what, Path directory) {
    String message = "cannot " + what + " in '" + directory + "': " + e.getMessage();
    return usableBytes(directory) < NEARLY_FULL_BYTES
        ? new StorageException.Full(message + "; free space on its file system, then restart", e)
        : new StorageException.Failed(message, e);
  }

  private static long usableBytes(Path directory) {
    // A directory that cannot be examined has no total space, and its disk need not be full.
    File place = directory.toFile();
    return place.getTotalSpace() == 0 ? Long.MAX_VALUE : place.getUsableSpace();
  }

  static StorageException of(int result, Exception cause, String what, Path directory) {
    String text = String.valueOf(cause.getMessage()).replace("Platform constant error code: ", "");
    String message =
        "cannot " + what + " in '" + directory.resolve(LmdbEnvironment.DATA) + "': " + text;
    return switch (meaning(result, usableBytes(directory))) {
      case NO_SPACE, QUOTA_LINUX, QUOTA_MAC ->
          new StorageException.Full(
              message + "; free space on its file system, then restart", cause);
      case FILE_TOO_LARGE ->
          new StorageException.Full(message + "; raise the file size limit (ulimit -f)", cause);
      case MAP_FULL ->
          new StorageException.Full(message + "; raise the address space limit (ulimit -v)", cause);
      case PAGE_NOTFOUND, CORRUPTED, INVALID ->
          new StorageException.Damaged(
              message
                  + "; unless the member repairs itself, replace it, or restore a backup if it is"
                  + " the only one",
              cause);
      case VERSION_MISMATCH, INCOMPATIBLE ->
          new StorageException.Damaged(
              message + "; it was written by another version of LMDB", cause);
      case IO_ERROR ->
          new StorageException.Failed(
              message + "; check the disk, its quotas and the file size limit (ulimit -f)", cause);
      case READERS_FULL ->
          new StorageException.Failed(
              message + "; the limit of " + LmdbEnvironment.READERS_MAX + " open views is reached",
              cause);
      case NO_MEMORY ->
          new StorageException.Failed(
              message + "; check the memory and the address space limit (ulimit -v)", cause);
      default -> new StorageException.Failed(message, cause);
    };
  }
}
