// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import io.cairn.consensusraft.core.Effects;
import io.cairn.consensusraft.core.Message;
import io.cairn.consensusraft.core.RaftCore;
import io.cairn.spi.environment.OnLane;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that a member which is content with its leader grants no pre-vote (D9). A wrong grant ends
 * a term only if the candidate's log is complete, which it seldom is behind a slow link.
 */
@OnLane("simulation")
final class ConsentCheck {
  private record Following(long term, long leader) {}

  private final SimulatedCluster cluster;

  /** The members that had just heard their leader at the end of their last step. */
  private final Map<Long, Following> content = new TreeMap<>();

  /** For each member, the last term whose leader it has distrusted. */
  private final Map<Long, Long> distrusted = new TreeMap<>();

  ConsentCheck(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  void distrusts(long member, long term) {
    distrusted.put(member, term);
  }

  void stepped(RaftCore core, Effects effects) {
    Following now = new Following(effects.role().term(), effects.role().leader());
    SimulatedMember leader = cluster.members().get(now.leader);
    // The exit of a leader also ends the trust, and a late message can follow in the same step.
    if (now.equals(content.remove(core.self()))
        && leader != null
        && leader.isUp()
        && distrusted.getOrDefault(core.self(), 0L) != now.term
        && effects.send().stream().anyMatch(ConsentCheck::grantsPreVote)) {
      cluster.found(
          new InvariantFailure(
              "D9", "member " + core.self() + " grants a pre-vote, although it hears " + leader));
    }
    if (now.leader != 0 && core.ticksOfSilence() == 0) {
      content.put(core.self(), now);
    }
  }

  private static boolean grantsPreVote(Effects.Outgoing sent) {
    return sent.message() instanceof Message.VoteResponse vote && vote.pre() && vote.granted();
  }
}
