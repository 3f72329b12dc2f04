// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.consensusraft.core.Configuration;
import io.cairn.consensusraft.core.Effects.RoleKind;
import io.cairn.consensusraft.core.Effects.RoleView;
import io.cairn.consensusraft.core.Input;
import io.cairn.consensusraft.core.RaftCore;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.network.PeerNetwork;
import java.util.List;

/**
 * Shortens the first election timeout after a start.
 *
 * <p>A newly started member waits one to two election timeouts for a leader. Once the member is
 * connected to a majority, it need not wait that long: if one of those members is the leader, a
 * heartbeat will arrive soon. As in etcd, the timer is then fast-forwarded to two ticks before the
 * shortest timeout. This happens only once after each start, because in later elections, the
 * previous leader may still be alive. The random part of the timeout is not skipped. Otherwise
 * members that start together would all campaign at once.
 *
 * <p>A member cannot hear a leader during its {@code PeerInquiry}, so the two ticks begin after
 * that. The time of the inquiry counts toward the random part.
 */
@OnLane("raft")
final class ElectionTickAdvance {
  /** Fast-forwarding stops this many ticks before the shortest election timeout expires. */
  private static final int TICKS_LEFT = 2;

  private final RaftCore core;

  /**
   * The tick count to which the election timer is fast-forwarded: the shortest election timeout
   * minus {@link #TICKS_LEFT}. It is 0 if the option is disabled.
   */
  private final int silentTicks;

  private final PeerNetwork network;
  private final EventLog events;
  private int postponedTicks;
  private boolean hasAdvanced;
  private boolean over;

  /** Creates an instance for a member whose shortest election timeout is {@code electionTicks}. */
  ElectionTickAdvance(
      RaftCore core,
      int electionTicks,
      ConsensusOptions options,
      PeerNetwork network,
      EventLog events) {
    this.core = core;
    this.silentTicks = options.initialElectionTickAdvance() ? electionTicks - TICKS_LEFT : 0;
    this.network = network;
    this.events = events;
    this.over = silentTicks <= 0;
  }

  /**
   * Adds extra ticks to {@code inputs} if the timeout can be shortened. The caller must already
   * have added the regular tick to {@code inputs}.
   */
  void tick(List<Input> inputs) {
    if (over) {
      return;
    }
    RoleView role = core.role();
    if (role.leader() != 0) {
      over = true;
    } else if (hasAdvanced) {
      if (core.ticksOfSilence() + 1 >= silentTicks + TICKS_LEFT) {
        over = true;
        skipTicks(postponedTicks, inputs);
      }
    } else if (role.kind() != RoleKind.LEADER && reachesMajority()) {
      hasAdvanced = true;
      skipTicks(silentTicks - (core.ticksOfSilence() + 1), inputs);
    }
  }

  /** Takes the place of {@link #tick} while the member cannot hear a leader. */
  void postpone() {
    if (reachesMajority()) {
      postponedTicks++;
    }
  }

  /** Adds {@code ticks} ticks to {@code inputs}; does nothing if the number is zero or negative. */
  private void skipTicks(int ticks, List<Input> inputs) {
    if (ticks <= 0) {
      return;
    }
    events.info(
        "initialized peer connections; fast-forwarding election ticks",
        field("local-member-id", Long.toHexString(core.self())),
        field("forward-ticks", ticks));
    for (int i = 0; i < ticks; i++) {
      inputs.add(new Input.Tick());
    }
  }

  private boolean reachesMajority() {
    Configuration members = core.configuration();
    if (!members.isVoter(core.self())) {
      return false;
    }
    int reached = 1;
    for (int i = 0; i < members.voterCount(); i++) {
      long voter = members.voter(i);
      if (voter != core.self() && network.connectedNanos(voter) != PeerNetwork.DISCONNECTED) {
        reached++;
      }
    }
    return reached >= members.quorum();
  }
}
