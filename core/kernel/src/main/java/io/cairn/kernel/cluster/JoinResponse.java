// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.FieldReader;
import io.cairn.spi.store.FieldWriter;

/**
 * The response to a {@link JoinRequest}. It is a protobuf message with the fields {@code
 * isAdmitted} (1) and {@code refusal} (2).
 *
 * @param refusal why the leader has refused the caller, and what an operator can do; empty if the
 *     caller is admitted, or the responding member is not the leader
 */
record JoinResponse(boolean isAdmitted, String refusal) {
  static final JoinResponse ADMITTED = new JoinResponse(true, "");
  static final JoinResponse NOT_LEADER = new JoinResponse(false, "");

  private static final int IS_ADMITTED = 1;
  private static final int REFUSAL = 2;

  static JoinResponse refused(String refusal) {
    return new JoinResponse(false, refusal);
  }

  Bytes encode() {
    return new FieldWriter()
        .explicitNumber(IS_ADMITTED, isAdmitted ? 1 : 0)
        .string(REFUSAL, refusal)
        .encoded();
  }

  /** Decodes a response. Throws {@link IllegalArgumentException} if the message is malformed. */
  static JoinResponse decode(Bytes message) {
    FieldReader in = new FieldReader(message);
    return new JoinResponse(in.flag(IS_ADMITTED), in.string(REFUSAL));
  }
}
