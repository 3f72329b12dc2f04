// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.http2.HeaderField;
import io.cairn.http2.grpc.GrpcHeaders;
import io.cairn.spi.network.PeerNetwork.Refusal;
import io.grpc.Status;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Why a stream is refused.
 *
 * @param text a sentence for the logs of both members
 */
record Rejection(Refusal refusal, String text) {

  private static final String KIND = "cairn-refusal";

  /** Whether the address may belong to another process than the member that was dialled. */
  boolean isOfStranger() {
    return refusal != Refusal.REMOVED && refusal != Refusal.UNWELCOME;
  }

  /** The status with which the rejection ends the stream. */
  Status status() {
    return Status.FAILED_PRECONDITION.withDescription(text);
  }

  /**
   * Returns the trailer that names the kind of rejection. It is sent along with {@link #status}.
   */
  HeaderField trailer() {
    return new HeaderField(KIND, refusal.name());
  }

  /** Decodes the rejection in a stream's trailers; null if they contain no rejection. */
  static @Nullable Rejection of(List<HeaderField> trailers) {
    String kind = HeaderField.find(trailers, KIND);
    if (kind == null) {
      return null;
    }
    String text = GrpcHeaders.describe(trailers);
    for (Refusal refusal : Refusal.values()) {
      if (refusal.name().equals(kind)) {
        return new Rejection(refusal, text);
      }
    }
    // The reason is unknown, and may come from a later version. Report it, but take no other
    // action. Treating it as UNWELCOME would make this member abandon its data directory
    // permanently.
    return new Rejection(Refusal.UNINTELLIGIBLE, kind + ": " + text);
  }
}
