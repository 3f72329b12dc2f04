// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

/** Thrown when a peer or another caller sends bytes that cannot be decoded. */
final class MalformedInput extends Exception {
  private static final long serialVersionUID = 1L;

  private final String reason;

  /**
   * Creates the exception without a stack trace. The error is the sender's, so a local stack trace
   * would not help.
   */
  MalformedInput(String message) {
    super(message, null, false, false);
    this.reason = message;
  }

  /** A description of the problem. */
  String reason() {
    return reason;
  }
}
