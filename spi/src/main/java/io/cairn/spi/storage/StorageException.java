// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.storage;

import org.jspecify.annotations.Nullable;

/**
 * The storage device or the engine failed. The message is for operators: what failed, in which file
 * or table, and what to do.
 */
public abstract sealed class StorageException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private StorageException(String message) {
    super(message);
  }

  private StorageException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** The storage has no space left (S8). */
  public static final class Full extends StorageException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception. The message should name the file or directory. */
    public Full(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /** The stored data is corrupt, or is in a format that this engine cannot read (S8, S12). */
  public static final class Damaged extends StorageException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception. The message should name the file or table. */
    public Damaged(String message) {
      super(message);
    }

    /**
     * Creates the exception. The message should name the file or table, and include the engine's
     * own error message.
     */
    public Damaged(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /** Another process or engine has the directory open (S9). */
  public static final class InUse extends StorageException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception. The message should name the directory. */
    public InUse(String message) {
      super(message);
    }

    /**
     * Creates the exception. The message should name the directory, and include the engine's own
     * error message.
     */
    public InUse(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /** The engine, view or cursor is closed, or an earlier failure has made it unusable (S7, S11). */
  public static final class Refused extends StorageException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception. The message should say what is closed or what has failed. */
    public Refused(String message) {
      super(message);
    }
  }

  /** A read or write failed for a reason that no other subclass covers. */
  public static final class Failed extends StorageException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception. The message should say which operation failed, and where. */
    public Failed(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }
}
