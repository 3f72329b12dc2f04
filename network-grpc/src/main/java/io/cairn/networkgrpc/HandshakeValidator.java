// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.spi.network.PeerNetwork.Refusal;
import org.jspecify.annotations.Nullable;

/** Validates the remote member's handshake, and decides whether to accept the stream. */
final class HandshakeValidator {
  private final PeerIdentity self;
  private final PeerTable table;
  private final Callbacks callbacks;

  HandshakeValidator(PeerIdentity self, PeerTable table, Callbacks callbacks) {
    this.self = self;
    this.table = table;
    this.callbacks = callbacks;
  }

  /**
   * Returns the reason to reject the sender of {@code handshake}, or null if the sender is
   * accepted.
   */
  @Nullable Rejection judge(Handshake handshake) {
    if (handshake.clusterId() != self.clusterId()) {
      return new Rejection(
          Refusal.OTHER_CLUSTER,
          ("cluster ID mismatch: %x belongs to cluster %x, %x to cluster %x; check the "
                  + "peer URLs, and that both members were first started with the same "
                  + "--initial-cluster and --initial-cluster-token")
              .formatted(
                  handshake.from(), handshake.clusterId(), self.memberId(), self.clusterId()));
    }
    if (handshake.to() != self.memberId() || handshake.from() == self.memberId()) {
      return new Rejection(
          Refusal.OTHER_MEMBER,
          "member ID mismatch: %x expected member %x at the address of member %x"
              .formatted(handshake.from(), handshake.to(), self.memberId()));
    }
    if (table.isForgotten(handshake.from())) {
      return removed(handshake.from());
    }
    // The gate must not see a rival, because it would then take the original for an older copy.
    Peer peer = table.find(handshake.from());
    if (peer != null && !table.isUnknown(peer)) {
      Rejection ofRival = peer.rejectionOfRival(MemberIncarnation.of(handshake));
      if (ofRival != null) {
        return ofRival;
      }
    }
    String reason =
        callbacks.gate.refuses(
            handshake.from(), handshake.incarnation(), handshake.boot(), handshake.evidence());
    return reason == null ? null : new Rejection(Refusal.UNWELCOME, reason);
  }

  /** Creates the rejection that is sent to a removed member. */
  static Rejection removed(long member) {
    return new Rejection(
        Refusal.REMOVED, "the member %x has been permanently removed".formatted(member));
  }
}
