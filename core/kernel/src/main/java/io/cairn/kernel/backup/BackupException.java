// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.backup;

import java.io.IOException;

/**
 * Thrown if a file is truncated, damaged, or not a backup at all. The message is one line that says
 * what is wrong, where, and what to do.
 */
public final class BackupException extends IOException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception whose message gives the reason. */
  public BackupException(String message) {
    super(message);
  }

  /**
   * Creates an exception for a damaged backup. {@code where} gives the location of the damage, and
   * {@code what} describes it.
   */
  public static BackupException damaged(String where, String what) {
    return new BackupException(
        "the backup is damaged: %s: %s. Copy the file again, or use another backup"
            .formatted(where, what));
  }
}
