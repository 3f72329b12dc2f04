// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import io.cairn.consensusraft.core.Input;
import io.cairn.consensusraft.identity.Abstention;
import io.cairn.consensusraft.identity.ForkGuard;
import io.cairn.consensusraft.identity.IncarnationGuard;
import io.cairn.consensusraft.identity.PeerInquiry;
import io.cairn.consensusraft.inbox.PeerMessageReceiver;
import io.cairn.consensusraft.inbox.RaftRequests;
import io.cairn.consensusraft.log.PendingInstall;
import io.cairn.consensusraft.proposals.ForwardedProposals;
import io.cairn.consensusraft.proposals.ProposalTracker;
import io.cairn.consensusraft.snapshot.SnapshotTransfers;
import io.cairn.consensusraft.wire.PeerMessage;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.network.PeerNetwork;
import java.util.List;

/**
 * Passes messages and connection events from other members to the Raft core. Messages are ignored
 * once this member is stopping or has been refused by its peers, and while it abstains.
 */
@OnLane("raft")
final class PeerMessageHandler {
  private final PeerMessageReceiver peerMessageReceiver;
  private final IncarnationGuard incarnationGuard;
  private final ForkGuard forkGuard;
  private final SnapshotTransfers snapshots;
  private final PendingInstall pendingInstall;
  private final ProposalTracker ownProposals;
  private final ForwardedProposals forwardedProposals;
  private final PeerInquiry inquiry;
  private final Abstention abstention;
  private boolean closed;

  PeerMessageHandler(
      RaftLoop.Network network,
      PendingInstall pendingInstall,
      ProposalTracker ownProposals,
      ForwardedProposals forwardedProposals) {
    this.peerMessageReceiver = network.peerMessageReceiver();
    this.incarnationGuard = network.incarnationGuard();
    this.forkGuard = network.forkGuard();
    this.snapshots = network.snapshots();
    this.pendingInstall = pendingInstall;
    this.ownProposals = ownProposals;
    this.forwardedProposals = forwardedProposals;
    this.inquiry = network.inquiry();
    this.abstention = network.abstention();
  }

  /** Ignores all further messages. */
  void close() {
    closed = true;
  }

  /**
   * Handles a message or connection event from a peer, and adds any resulting core inputs to {@code
   * inputs}.
   */
  void take(RaftRequests.OfMembers said, List<Input> inputs) {
    closed |= incarnationGuard.isRefused();
    switch (said) {
      case RaftRequests.Received received -> {
        peerMessageReceiver.taken(received);
        if (!closed && abstention.peers().isEmpty()) {
          received.frame().messages().forEach(message -> take(received, message, inputs));
        }
      }
      case RaftRequests.Judged judged -> {
        PeerNetwork.Refusal refusal = judged.refusal();
        if (refusal == null) {
          incarnationGuard.acceptedBy(judged.member());
        } else if (refusal == PeerNetwork.Refusal.REMOVED) {
          abstention.begin(judged.member());
        } else {
          // A stopping member records a refusal too. The witness may be gone at its next start.
          incarnationGuard.refusedBy(judged.member(), refusal);
        }
      }
      case RaftRequests.Superseded superseded -> {
        abstention.begin(superseded.member());
        superseded.recorded().complete(null);
      }
      case RaftRequests.Explained(long member) -> abstention.end(member);
      case RaftRequests.Arrived arrived -> {
        if (closed) {
          snapshots.ignored(arrived.receivedSnapshot(), false);
        } else {
          inputs.add(pendingInstall.take(arrived.receivedSnapshot()));
        }
      }
    }
  }

  private void take(RaftRequests.Received received, PeerMessage message, List<Input> inputs) {
    switch (message) {
      case PeerMessage.Raft raft -> {
        incarnationGuard.check(raft.message());
        if (!inquiry.isOver()) {
          inquiry.holdBack(raft.message());
        } else if (!incarnationGuard.isRefused()) {
          inputs.add(new Input.Receive(raft.message()));
        }
      }
      case PeerMessage.Forward forward ->
          forwardedProposals.take(received.frame().sender().id(), forward, inputs);
      case PeerMessage.Terms terms -> forkGuard.check(received.frame().sender().id(), terms);
      case PeerMessage.Refused refused -> ownProposals.refused(refused);
    }
  }
}
