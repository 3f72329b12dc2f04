// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.identity;

import io.cairn.consensusraft.core.Configuration;
import io.cairn.consensusraft.core.Input;
import io.cairn.consensusraft.core.Message;
import io.cairn.consensusraft.core.RaftCore;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.network.PeerNetwork;
import java.util.List;
import java.util.TreeMap;

/**
 * Keeps a restarted member from voting and acknowledging until its peers have checked its
 * directory.
 *
 * <p>A connection to a peer is established once the peer has accepted this member's handshake. A
 * peer refuses the handshake if it has seen a later state of the directory. This member must give
 * its peers time to refuse before any of its messages take effect. Messages are therefore dropped
 * until all peers are connected, or until half an election timeout has passed. A peer that is still
 * unreachable then is assumed to be down. Dropped messages are sent again, as after a loss on the
 * network. A request for a vote is only delayed, because it would not be sent again for an election
 * timeout.
 */
@OnLane("raft")
public final class PeerInquiry {
  private final RaftCore core;
  private final PeerNetwork network;
  private final TreeMap<Long, Message.VoteRequest> delayed = new TreeMap<>();
  private int ticksLeft;

  /** Creates the inquiry for a member whose shortest election timeout is {@code electionTicks}. */
  public PeerInquiry(RaftCore core, int electionTicks, PeerNetwork network) {
    this.core = core;
    this.network = network;
    this.ticksLeft = electionTicks / 2;
  }

  /** Called when a heartbeat interval has passed. */
  public void tick() {
    if (ticksLeft > 0) {
      ticksLeft--;
    }
  }

  /** Keeps each voter's latest request for a vote, and drops any other message. */
  public void holdBack(Message message) {
    long sender = message.header().from();
    if (message instanceof Message.VoteRequest request && core.configuration().isVoter(sender)) {
      delayed.put(sender, request);
    }
  }

  /** Moves the delayed requests to {@code inputs} if the inquiry is over. */
  public void release(List<Input> inputs) {
    if (isOver()) {
      delayed.values().forEach(request -> inputs.add(new Input.Receive(request)));
      delayed.clear();
    }
  }

  /** Whether all reachable members have checked this member's directory. */
  public boolean isOver() {
    if (ticksLeft > 0 && reachesAll()) {
      ticksLeft = 0;
    }
    return ticksLeft == 0;
  }

  private boolean reachesAll() {
    for (Configuration.Member member : core.configuration().members()) {
      if (member.id() != core.self()
          && network.connectedNanos(member.id()) == PeerNetwork.DISCONNECTED) {
        return false;
      }
    }
    return true;
  }
}
