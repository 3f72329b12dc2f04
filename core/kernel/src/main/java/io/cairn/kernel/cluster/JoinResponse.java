// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.WireCursor;
import java.io.ByteArrayOutputStream;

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

  private static final int TAG_ADMITTED = 0x08;
  private static final int TAG_REFUSAL = 0x12;

  static JoinResponse refused(String refusal) {
    return new JoinResponse(false, refusal);
  }

  Bytes encode() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    MemberFormat.writeVarint(out, TAG_ADMITTED, isAdmitted ? 1 : 0);
    MemberFormat.writeBytes(out, TAG_REFUSAL, Bytes.utf8(refusal));
    return Bytes.of(out.toByteArray());
  }

  /** Decodes a response. Throws {@link IllegalArgumentException} if the message is malformed. */
  static JoinResponse decode(Bytes message) {
    boolean isAdmitted = false;
    String refusal = "";
    WireCursor in = new WireCursor(message);
    while (in.hasMore()) {
      int tag = in.tag();
      switch (tag) {
        case TAG_ADMITTED -> isAdmitted = in.bool();
        case TAG_REFUSAL -> refusal = in.bytes().toUtf8();
        default -> in.skip(tag);
      }
    }
    return new JoinResponse(isAdmitted, refusal);
  }
}
