// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import io.cairn.spi.environment.InvariantViolation;
import java.io.IOException;

/**
 * Why a process has ended itself.
 *
 * @param what its message
 * @param cause the exception
 */
record ExitReason(String what, Throwable cause) {
  private static final String KNOWN_OTHERWISE = "the cluster knows this member";

  /** Whether its disk has failed. */
  boolean isDiskFailure() {
    for (Throwable at = cause; at != null; at = at.getCause()) {
      if (at instanceof IOException) {
        return true;
      }
      if (at instanceof InvariantViolation || at instanceof InvariantFailure) {
        return false;
      }
    }
    return false;
  }

  /** Whether other members have refused its directory. */
  boolean isRefusedByOthers() {
    return what.startsWith(KNOWN_OTHERWISE);
  }

  /**
   * Whether it has detected that its data is incomplete. A late message of a leader, sent to an
   * earlier run, can also reveal that.
   */
  boolean hasDetectedLoss() {
    return isRefusedByOthers()
        || (cause instanceof InvariantViolation
            && String.valueOf(cause.getMessage()).startsWith("this member has lost entries"));
  }
}
