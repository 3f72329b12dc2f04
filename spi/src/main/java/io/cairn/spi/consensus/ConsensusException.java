// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.consensus;

import org.jspecify.annotations.Nullable;

/** A request to a consensus engine failed. */
public final class ConsensusException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The kinds of failures. */
  public enum Kind {
    /** The leader changed while a read was waiting. */
    LEADER_CHANGED,
    /** The request timeout passed. */
    TIMED_OUT,
    /**
     * A leadership transfer was refused, because the target is not a voter, this member is not the
     * leader, or another transfer is running.
     */
    TRANSFER_REFUSED,
    /** The engine has stopped. */
    STOPPED,
    /** The log cannot be opened. */
    LOG
  }

  private final Kind kind;
  private final boolean isLogLost;

  /**
   * Creates the exception. The message should say what was expected, what was found and what to do.
   */
  public ConsensusException(Kind kind, String message) {
    super(message);
    this.kind = kind;
    this.isLogLost = false;
  }

  /** Creates the exception with an underlying cause. */
  public ConsensusException(Kind kind, String message, Throwable cause) {
    this(kind, message, cause, false);
  }

  private ConsensusException(
      Kind kind, String message, @Nullable Throwable cause, boolean isLogLost) {
    super(message, cause);
    this.kind = kind;
    this.isLogLost = isLogLost;
  }

  /** Creates an exception of kind {@link Kind#LOG} for which {@link #isLogLost} is true. */
  public static ConsensusException logLost(String message, @Nullable Throwable cause) {
    return new ConsensusException(Kind.LOG, message, cause, true);
  }

  /**
   * Whether votes or entries have been lost from the log. Other members may rely on the lost data,
   * so the member must never take part in the cluster under the same ID again. The result is false
   * if the log is only temporarily unreadable.
   */
  public boolean isLogLost() {
    return isLogLost;
  }

  /** The kind of the failure. */
  public Kind kind() {
    return kind;
  }
}
