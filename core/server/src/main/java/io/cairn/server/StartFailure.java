// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The server cannot start. The message is one line that names the cause and the remedy. */
public final class StartFailure extends Exception {
  private static final long serialVersionUID = 1L;

  StartFailure(String message) {
    super(message);
  }

  StartFailure(@Nullable String message, Throwable cause) {
    super(message == null ? cause.toString() : message, cause);
  }

  /**
   * Returns the error for an address that cannot be bound. It uses etcd's wording where possible,
   * because scripts match on that wording.
   */
  static StartFailure cannotListen(String option, IOException failure) {
    if (!String.valueOf(failure.getMessage()).startsWith("listen ")) {
      return new StartFailure(
          option + ": " + failure.getMessage(), failure); // This is a TLS error, not a bind error.
    }
    Throwable first = failure;
    while (first.getCause() != null) {
      first = first.getCause();
    }
    String why = String.valueOf(first.getMessage());
    String reason =
        why.endsWith("Address already in use")
            ? "address already in use; stop the other process that uses it, or change " + option
            : why + "; check " + option;
    return new StartFailure(failure.getMessage() + ": bind: " + reason, failure);
  }
}
