// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.consensus;

/** A request to a consensus engine failed. */
public final class ConsensusException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The kinds of failures. */
  public enum Kind {
    /** The leader changed while a read was waiting. */
    LEADER_CHANGED,
    /** The request timeout passed. */
    TIMED_OUT,
    /** The target of a transfer is not a voter, or this member does not lead. */
    TRANSFER_REFUSED,
    /** The engine has stopped. */
    STOPPED,
    /** The log cannot be opened. */
    LOG
  }

  private final Kind kind;

  /** Creates a failure; the message says what was expected, what was found and what to do. */
  public ConsensusException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  /** Creates a failure with a cause. */
  public ConsensusException(Kind kind, String message, Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  /** The kind of the failure. */
  public Kind kind() {
    return kind;
  }
}
