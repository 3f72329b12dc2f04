// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.journal;

import java.util.concurrent.CompletionException;

/** A call to the journal failed, and its outcome is unknown (J3). */
public final class JournalException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception. The message should tell an operator what happened and what to do. */
  public JournalException(String message) {
    super(message);
  }

  /** Creates the exception with its underlying cause. */
  public JournalException(String message, Throwable cause) {
    super(message, cause);
  }

  /**
   * Returns the error message from a failed {@code CompletionStage}, unwrapping the exception if
   * necessary.
   */
  public static String describe(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    return cause instanceof JournalException
        ? String.valueOf(cause.getMessage())
        : cause.toString();
  }
}
