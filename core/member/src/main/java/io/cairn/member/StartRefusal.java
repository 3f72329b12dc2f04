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

  static StartRefusal superseded() {
    return logLost(
        "another member has taken over with --force-new-cluster, and has kept all that this one had"
            + " committed; add this member again, and start it with an empty data directory, which"
            + " --auto-rejoin does");
  }

  static StartRefusal forked() {
    return new StartRefusal(
        "another member has taken over with --force-new-cluster, but lacks entries that this one"
            + " has committed, so this member stops and keeps its files. To keep the other member's"
            + " history, add this member again, and start it with an empty data directory. To keep"
            + " this one, stop all other members, and start this one with --force-new-cluster and"
            + " --accept-data-loss; if it has the first option already, first start it without");
  }

  static StartRefusal secondStore(String caller) {
    return new StartRefusal(
        "this member has founded a new store, but %s has called it for a running cluster with the same id, so this member stops. If its former data directory exists, mount it or correct --data-dir. Otherwise remove the member and add it again, unless you have just done so. Only then empty this data directory, and start the member with the options that 'etcdctl member add' prints. If that cluster is obsolete, stop its members, and start this one once with --force-new-cluster"
            .formatted(caller));
  }

  /** Whether {@code failure} or one of its causes reports a lost log. */
  public static boolean isLogLost(Throwable failure) {
    return failure instanceof MemberDirectory.IdentityLost
        || (failure instanceof StartRefusal refusal && refusal.isLogLost)
        || (failure instanceof ConsensusException consensus && consensus.isLogLost())
        || (failure.getCause() != null && isLogLost(failure.getCause()));
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }

  List<String> hints() {
    return hints;
  }
}
