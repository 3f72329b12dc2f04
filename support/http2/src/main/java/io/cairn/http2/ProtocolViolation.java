// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2;

/**
 * A protocol error by the peer. The error closes the connection, and the peer receives the error
 * code and message.
 */
final class ProtocolViolation extends Exception {
  private static final long serialVersionUID = 1L;

  final ErrorCode code;
  final String text;

  ProtocolViolation(ErrorCode code, String text) {
    super(text, null, false, false);
    this.code = code;
    this.text = text;
  }

  /** Throws a {@code PROTOCOL_ERROR} with the message {@code text} if {@code isKept} is false. */
  static void require(boolean isKept, String text) throws ProtocolViolation {
    if (!isKept) {
      throw new ProtocolViolation(ErrorCode.PROTOCOL_ERROR, text);
    }
  }
}
