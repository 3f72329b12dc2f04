// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.proposals;

import io.cairn.consensusraft.core.Effects;
import io.cairn.consensusraft.core.Forwarded;
import io.cairn.consensusraft.core.Input;
import io.cairn.consensusraft.core.RaftCore;
import io.cairn.consensusraft.inbox.Peers;
import io.cairn.consensusraft.wire.ChangeFormat;
import io.cairn.consensusraft.wire.PeerMessage;
import io.cairn.consensusraft.wire.PeerMessage.Refusal;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Proposals that other members forward to this member while it is the leader.
 *
 * <p>Each member numbers its proposals. The leader ignores a proposal unless its number exceeds all
 * earlier numbers from that member. So a proposal enters this log at most once, and the leader has
 * to remember only one number per running member. The leader sends no refusal for an ignored
 * proposal, because it cannot tell whether that proposal was appended earlier.
 */
@OnLane("raft")
public final class ForwardedProposals {
  private record Window(long boot, long nextSequence) {}

  private final RaftCore core;
  private final Peers peers;
  private final int payloadBytesMax;
  private final long recoveredTerm;

  // Tracks which sequence number is expected next from each member. A member has an entry once it
  // has forwarded a proposal.
  private final TreeMap<Long, Window> windows = new TreeMap<>();

  /**
   * Creates a tracker without proposals.
   *
   * @param recoveredTerm the term in which this process started. The tracker has no record of
   *     proposals that were forwarded in that term or before
   */
  public ForwardedProposals(RaftCore core, Peers peers, int payloadBytesMax, long recoveredTerm) {
    this.core = core;
    this.peers = peers;
    this.payloadBytesMax = payloadBytesMax;
    this.recoveredTerm = recoveredTerm;
  }

  /**
   * Converts the proposals that member {@code from} has forwarded into inputs for the Raft core.
   */
  public void take(long from, PeerMessage.Forward forward, List<Input> inputs) {
    Window window = windows.get(from);
    if (forward.term() <= recoveredTerm
        || (window != null && forward.boot() < window.boot)
        || core.configuration().find(from) == null) {
      return;
    }
    long next = window == null || window.boot < forward.boot() ? 0 : window.nextSequence;
    long sequence = forward.firstSequence();
    List<Bytes> payloads = new ArrayList<>();
    List<Forwarded> origins = new ArrayList<>();
    for (PeerMessage.Item item : forward.items()) {
      Forwarded origin = new Forwarded(from, forward.boot(), sequence++);
      if (origin.sequence() < next) {
        continue;
      }
      if (item.payload().length() > payloadBytesMax) {
        refuse(origin, Refusal.OVERLOADED);
      } else if (item.change()) {
        takeChange(forward.term(), origin, item.payload(), inputs);
      } else {
        payloads.add(item.payload());
        origins.add(origin);
      }
    }
    windows.put(from, new Window(forward.boot(), Math.max(next, sequence)));
    if (!payloads.isEmpty()) {
      inputs.add(new Input.Propose(forward.term(), payloads, origins));
    }
  }

  /** Notifies the member that its proposal was not appended. */
  public void refuse(Forwarded origin, Effects.DropReason reason) {
    refuse(
        origin,
        switch (reason) {
          case NOT_LEADER -> Refusal.NOT_LEADER;
          case TRANSFERRING, TERM_START_PENDING -> Refusal.NOT_NOW;
          case OVERLOADED -> Refusal.OVERLOADED;
          case CHANGE_PENDING -> Refusal.CHANGE_REFUSED;
          case DISPLACED, UNKNOWN, LEADER_CHANGED ->
              throw new IllegalStateException("a proposal was refused after it had been appended");
        });
  }

  private void takeChange(long term, Forwarded origin, Bytes payload, List<Input> inputs) {
    ConfigurationChange change;
    try {
      change = ChangeFormat.decode(payload);
    } catch (IllegalArgumentException e) {
      // A member running a newer release has proposed a kind of membership change that this member
      // cannot decode. Refuse the change, because every member must be able to apply it.
      refuse(origin, Refusal.CHANGE_REFUSED);
      return;
    }
    boolean leaves =
        change.kind() == ConfigurationChange.Kind.REMOVE && change.member() == core.self();
    inputs.add(new Input.ProposeChange(term, payload, origin, leaves));
  }

  private void refuse(Forwarded origin, Refusal reason) {
    peers.send(origin.member(), new PeerMessage.Refused(origin.boot(), origin.sequence(), reason));
  }
}
