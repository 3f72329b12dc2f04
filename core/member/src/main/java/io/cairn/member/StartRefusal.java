// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.spi.consensus.ConsensusException;
import java.util.List;

/** Aborts a step of the start. The message is one line that names the cause and the remedy. */
public final class StartRefusal extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  private final transient List<String> hints;
  private boolean isLogLost;

  public StartRefusal(String message, String... hints) {
    this(message, List.of(hints));
  }

  public StartRefusal(String message, Throwable cause) {
    super(message, cause);
    this.hints = List.of();
  }

  /** Creates a refusal with hints about the most common errors. */
  public StartRefusal(String message, List<String> hints) {
    super(message);
    this.hints = List.copyOf(hints);
  }

  /** Refuses a member that has lost votes or entries, and therefore cannot keep its id. */
  public static StartRefusal logLost(String message) {
    StartRefusal refusal = new StartRefusal(message);
    refusal.isLogLost = true;
    return refusal;
  }

  /**
   * Refuses a member that has run before but has no log.
   *
   * @param isLost false if the log may be intact elsewhere
   */
  public static StartRefusal missingLog(String found, boolean isLost) {
    String message =
        "this member has run before, but its log is missing: "
            + found
            + " If the log is lost, remove the member from its cluster and add it again with an"
            + " empty data directory, or restore a backup if it is the only member";
    return isLost ? logLost(message) : new StartRefusal(message);
  }

  /** Whether {@code failure} or one of its causes reports a lost log. */
  static boolean isLogLost(Throwable failure) {
    return failure instanceof MemberDirectory.IdentityLost
        || (failure instanceof StartRefusal refusal && refusal.isLogLost)
        || (failure instanceof ConsensusException consensus && consensus.isLogLost())
        || (failure.getCause() != null && isLogLost(failure.getCause()));
  }

  List<String> hints() {
    return hints;
  }
}
