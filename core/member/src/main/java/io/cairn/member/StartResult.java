// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import io.cairn.kernel.Kernel;
import java.util.List;
import java.util.Objects;

/** How a start has ended. Unless the member is serving, the caller must stop it. */
public sealed interface StartResult {
  /** The member is part of its cluster and can serve clients. */
  record Serving(Kernel kernel) implements StartResult {}

  /** A stop was requested first. */
  record Stopped() implements StartResult {}

  /** An operator has removed the member from its cluster. */
  record Removed() implements StartResult {}

  /**
   * A new run has to continue, and must be given this result.
   *
   * @param rejoins whether the log is lost. The loss is remembered only here: another process
   *     detects it again, unless an operator has restored the files
   */
  record Restart(String reason, boolean rejoins) implements StartResult {
    /** The reason without its advice to the operator, which does not apply to a repair. */
    String finding() {
      return reason.split("; |[.?] (?=[A-Z])", 2)[0];
    }
  }

  /** The member needs an operator. The message names the cause and the remedy. */
  record Refused(String message, List<String> hints, Throwable cause) implements StartResult {
    /** Takes the message and the hints from {@code cause}. */
    public Refused(Throwable cause) {
      this(
          Objects.requireNonNullElse(cause.getMessage(), cause.toString()),
          cause instanceof StartRefusal refusal ? refusal.hints() : List.of(),
          cause);
    }
  }
}
