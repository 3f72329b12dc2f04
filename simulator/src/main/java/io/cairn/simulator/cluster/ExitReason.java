// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import io.cairn.spi.environment.InvariantViolation;
import java.io.IOException;

/**
 * The reason why a process exited.
 *
 * @param what its message
 * @param cause the exception
 */
record ExitReason(String what, Throwable cause) {
  private static final String KNOWN_OTHERWISE = "the cluster has seen this member run";

  /** Whether the member's disk has failed. */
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

  /** Whether other members have rejected this member's data directory. */
  boolean isRefusedByOthers() {
    return what.contains(KNOWN_OTHERWISE);
  }

  /**
   * Whether the member has detected that its data is incomplete. It detects the loss when peers
   * refuse it, or when a leader's message from before the member's restart arrives late.
   */
  boolean hasDetectedLoss() {
    return isRefusedByOthers()
        || (cause instanceof InvariantViolation
            && String.valueOf(cause.getMessage()).startsWith("this member has lost entries"));
  }
}
