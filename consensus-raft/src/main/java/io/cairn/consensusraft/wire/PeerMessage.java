// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.wire;

import io.cairn.consensusraft.core.Message;
import io.cairn.consensusraft.core.TermHistory;
import io.cairn.spi.store.Bytes;
import java.util.List;

/** A message on the consensus channel. */
public sealed interface PeerMessage {
  /** A message from one member's Raft core to another's. */
  record Raft(Message message) implements PeerMessage {}

  /**
   * Forwards proposals, in their original order, to the leader of one term. Each proposal is sent
   * only once.
   *
   * @param term the only term in which the proposals may enter the log
   * @param boot the restart count of the sender; proposals are numbered anew after each restart
   * @param firstSequence the number of the first proposal; the others follow without gaps
   */
  record Forward(long term, long boot, long firstSequence, List<Item> items)
      implements PeerMessage {}

  /**
   * A forwarded proposal.
   *
   * @param change whether it is a membership change
   */
  record Item(boolean change, Bytes payload) {}

  /** Reports that a forwarded proposal was refused and will never enter the log. */
  record Refused(long boot, long sequence, Refusal reason) implements PeerMessage {}

  /** Describes the log of the leader of {@code term}. */
  record Terms(long term, TermHistory history) implements PeerMessage {}

  /** Why a proposal was refused. The codes are part of the wire format and must never change. */
  enum Refusal {
    /**
     * The proposal was addressed to the leader of a particular term, and the receiver is not that
     * leader.
     */
    NOT_LEADER(1),
    /** The leader is transferring leadership or has only just been elected. */
    NOT_NOW(2),
    /** Too many proposals are uncommitted. */
    OVERLOADED(3),
    /** Another membership change is pending, or the proposed change is invalid. */
    CHANGE_REFUSED(4);

    private final int code;

    Refusal(int code) {
      this.code = code;
    }

    int code() {
      return code;
    }

    static Refusal ofCode(int code) throws MalformedException {
      return switch (code) {
        case 1 -> NOT_LEADER;
        case 2 -> NOT_NOW;
        case 3 -> OVERLOADED;
        case 4 -> CHANGE_REFUSED;
        default -> throw new MalformedException("unknown refusal code " + code);
      };
    }
  }
}
