// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.spi.network.PeerNetwork.Refusal;
import org.jspecify.annotations.Nullable;

/** Validates the remote member's handshake, and decides whether to accept the stream. */
record HandshakeValidator(PeerIdentity self, PeerTable table, Callbacks callbacks, ClusterKey own) {
  /** The caller's id has only just been listed, so nothing is known of the process at its URL. */
  static final Rejection UNDECIDED = new Rejection(Refusal.OTHER_MEMBER, "the member is starting");

  /**
   * Returns the reason to reject the sender of {@code handshake}, or null if the sender is
   * accepted.
   */
  @Nullable Rejection judge(Handshake handshake, @Nullable String key) {
    if (handshake.clusterId() != self.clusterId()) {
      return new Rejection(
          Refusal.OTHER_CLUSTER,
          ("cluster ID mismatch: %x belongs to cluster %x, %x to cluster %x; check the peer URLs,"
               + " and that both members were first started with the same --initial-cluster and"
               + " --initial-cluster-token. If one has begun an empty store by mistake, stop it,"
               + " empty its data directory, and start it with --initial-cluster-state=existing and"
               + " the other's members in --initial-cluster. If one was restored from a backup,"
               + " stop all members of the former cluster")
              .formatted(
                  handshake.from(), handshake.clusterId(), self.memberId(), self.clusterId()));
    }
    if (handshake.to() != self.memberId() || handshake.from() == self.memberId()) {
      return new Rejection(
          Refusal.OTHER_MEMBER,
          "member ID mismatch: %x expected member %x at the address of member %x"
              .formatted(handshake.from(), handshake.to(), self.memberId()));
    }
    // The gate records what it sees, and a caller that is refused as removed ceases to vote. So
    // only members of this very cluster get that far.
    if (!isProven(handshake.from(), key)) {
      return unproven(handshake.from());
    }
    Rejection removal = table.findRemoval(handshake.from());
    if (removal != null) {
      return removal;
    }
    // The gate must not see a rival, because it would then take the original for an older copy.
    Peer peer = findListed(handshake.from());
    if (peer != null) {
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

  /** Whether a caller that presents {@code key} is a member. */
  boolean isProven(long member, @Nullable String key) {
    Peer peer = findListed(member);
    return key != null && (own.isOwn(key) || (peer != null && peer.keys().contains(key)));
  }

  /** The peer with this id, if it is in the member list. */
  @Nullable Peer findListed(long member) {
    Peer peer = table.find(member);
    return peer == null || table.isUnknown(peer) ? null : peer;
  }

  /** Creates the rejection of a caller that has not proven to be {@code member}. */
  Rejection unproven(long member) {
    Peer peer = findListed(member);
    if (peer != null && !peer.keys().isKnown()) {
      return UNDECIDED;
    }
    String cause =
        peer == null
            ? "it is not in this member's list"
            : peer.keys().failure().isEmpty()
                ? "another process responds at its peer URL"
                : "it must first be reached at its peer URL, but " + peer.keys().failure();
    return new Rejection(
        Refusal.OTHER_MEMBER,
        "the caller lacks the cluster's key, and is not taken for member %x: %s"
            .formatted(member, cause));
  }
}
