// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.spi.consensus.ConsensusException;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The server cannot start. The message is one line that names the cause and the remedy. */
public final class StartException extends Exception {
  private static final long serialVersionUID = 1L;

  private final transient List<String> hints;
  private boolean isLogLost;

  StartException(String message) {
    super(message);
    this.hints = List.of();
  }

  /** Creates an exception with hints about the most common errors. */
  StartException(String message, List<String> hints) {
    super(message);
    this.hints = List.copyOf(hints);
  }

  StartException(@Nullable String message, Throwable cause) {
    super(message == null ? cause.toString() : message, cause);
    this.hints = List.of();
    this.isLogLost =
        cause instanceof MemberDirectory.IdentityLost
            || (cause instanceof ConsensusException failure && failure.isLogLost());
  }

  /**
   * Returns the error for a member that has lost votes or entries. The cluster may rely on the lost
   * data, so the member cannot keep its id.
   */
  static StartException logLost(String message) {
    StartException failure = new StartException(message);
    failure.isLogLost = true;
    return failure;
  }

  /**
   * Returns the part of the message that describes the problem. The advice to the operator is left
   * out, because it does not apply to an automatic repair.
   */
  String finding() {
    return String.valueOf(getMessage()).split("; |[.?] (?=[A-Z])", 2)[0];
  }

  boolean isLogLost() {
    return isLogLost;
  }

  /**
   * Returns the error for an address that cannot be bound. It uses etcd's wording where possible,
   * because scripts match on that wording.
   */
  static StartException cannotListen(String option, IOException failure) {
    if (!String.valueOf(failure.getMessage()).startsWith("listen ")) {
      return new StartException(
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
    return new StartException(failure.getMessage() + ": bind: " + reason, failure);
  }

  /** Lines to log along with the message. */
  List<String> hints() {
    return hints;
  }
}
