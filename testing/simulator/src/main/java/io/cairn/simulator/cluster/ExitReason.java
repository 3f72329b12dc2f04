// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import io.cairn.internal.InvariantViolation;
import java.io.IOException;

/**
 * The reason why a process exited.
 *
 * @param what its message
 * @param cause the exception
 */
record ExitReason(String what, Throwable cause) {
  static final String KNOWN_OTHERWISE = "the cluster has seen this member run";

  /** Whether the member's disk has failed. */
  boolean isDiskFailure() {
    return isCausedBy(IOException.class);
  }

  boolean isCausedBy(Class<? extends Exception> kind) {
    for (Throwable at = cause; at != null; at = at.getCause()) {
      if (kind.isInstance(at)) {
        return true;
      }
      if (at instanceof InvariantViolation || at instanceof InvariantFailure) {
        return false;
      }
    }
    return false;
  }

  /** Whether other members have rejected this member's data directory. */
  boolean isRefusedByOthers() {
    return what.contains(KNOWN_OTHERWISE);
  }

  /**
   * Whether the member exited because it detected that it had lost data. Either the peers refused
   * the member, or a delayed message revealed the loss. A leader sent such a message before the
   * member restarted.
   */
  boolean hasDetectedLoss() {
    return isRefusedByOthers()
        || what.contains("has already been")
        || what.contains("has been permanently removed")
        || (cause instanceof InvariantViolation
            && String.valueOf(cause.getMessage()).startsWith("this member has lost entries"));
  }
}
