// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a conformance run cannot start, because an option is invalid, a file is unreadable or
 * a server does not respond. The message is one line for the user of the command.
 */
public final class CannotRunException extends Exception {
  private static final long serialVersionUID = 1L;

  /** Creates the exception. The message should say what is wrong and what to do. */
  public CannotRunException(String message) {
    this(message, null);
  }

  /**
   * Creates the exception with its underlying cause. The message should say what is wrong and what
   * to do.
   */
  public CannotRunException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
