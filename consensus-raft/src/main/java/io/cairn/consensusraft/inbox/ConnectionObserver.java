// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.inbox;

import io.cairn.consensusraft.core.Input;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.network.PeerNetwork;

/** Forwards the peer network's connection events to the raft lane. */
@ThreadSafe
public record ConnectionObserver(Inbox inbox, PeerMessageReceiver peerMessageReceiver)
    implements PeerNetwork.Watcher {

  @Override
  public void connected(long member, long incarnation, long boot) {
    peerMessageReceiver.met(member, incarnation, boot);
    inbox.report(new RaftRequests.Judged(member, null));
  }

  @Override
  public void lost(long member) {
    inbox.report(new Input.Unreachable(member));
  }

  @Override
  public void receiving(long member) {
    inbox.report(new Input.Receiving(member));
  }

  @Override
  public void gone(long member) {
    inbox.report(new Input.Gone(member));
  }

  @Override
  public void refused(long member, PeerNetwork.Refusal refusal, String reason) {
    // The others may need this member's vote until they have applied its removal too.
    boolean isOrdinaryRemoval =
        refusal == PeerNetwork.Refusal.REMOVED && reason.contains(PeerNetwork.ON_REQUEST);
    if (!isOrdinaryRemoval && peerMessageReceiver.believes(member, reason)) {
      inbox.report(new RaftRequests.Judged(member, refusal));
    }
  }
}
