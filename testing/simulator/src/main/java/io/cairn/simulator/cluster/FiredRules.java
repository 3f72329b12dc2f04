// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import io.cairn.consensusraft.core.Effects;
import io.cairn.consensusraft.core.Effects.RoleKind;
import io.cairn.consensusraft.core.Effects.RoleView;
import io.cairn.consensusraft.core.Message;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.OnLane;
import java.util.Map;
import java.util.TreeMap;

/** Counts each {@link LeadershipRule} that shows in a member's log or in the steps of its core. */
@OnLane("simulation")
final class FiredRules {
  private final CoverageCounters counters;
  private final Map<Long, RoleView> roles = new TreeMap<>();

  FiredRules(CoverageCounters counters) {
    this.counters = counters;
  }

  void logged(String message, EventLog.Field... fields) {
    String line = message;
    for (EventLog.Field field : fields) {
      line = field.name().equals("cause") ? String.valueOf(field.value()) : line;
    }
    for (LeadershipRule rule : LeadershipRule.values()) {
      if (rule.isLoggedBy(line)) {
        counters.count(rule.text());
      }
    }
  }

  /** A pre-vote can end because the others keep the leader, or because a rival goes first. */
  void stepped(long member, Effects effects) {
    RoleView role = effects.role();
    RoleView before = roles.put(member, role);
    if (before == null
        || before.kind() != RoleKind.PRE_CANDIDATE
        || role.kind() != RoleKind.FOLLOWER
        || role.term() != before.term()) {
      return;
    }
    if (role.leader() != 0) {
      counters.count(LeadershipRule.CONSENT.text());
    } else if (effects.send().stream()
        .anyMatch(sent -> sent.message() instanceof Message.VoteResponse vote && vote.granted())) {
      counters.count(LeadershipRule.RIVALS.text());
    }
  }
}
