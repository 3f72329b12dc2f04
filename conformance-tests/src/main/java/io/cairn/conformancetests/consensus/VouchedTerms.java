// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.consensus;

import io.cairn.conformancetests.report.BrokenRule;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.ConsensusStatus;
import java.util.List;

/**
 * Checks C17 while the leader of a busy cluster is replaced. A breach may last only from a vote to
 * the next message, so the check runs after every task.
 */
final class VouchedTerms {
  /** How the leader is replaced. */
  enum Replacement {
    TRANSFER,
    ISOLATION,
    POWER_CUT_OF_ALL
  }

  private final Cluster cluster;
  private long latestLedTerm;

  VouchedTerms(Cluster cluster) {
    this.cluster = cluster;
  }

  void replaceLeader(Replacement replacement) {
    Member leader = cluster.leader();
    proposeFor(Cluster.ELECTION_MILLIS);
    switch (replacement) {
      case TRANSFER -> {
        var _ = leader.consensus().transferLeadership(cluster.follower().id());
      }
      case ISOLATION -> cluster.network().isolate(leader.id());
      case POWER_CUT_OF_ALL -> {
        cluster.members().forEach(Member::cutPower);
        cluster.members().forEach(Member::start);
      }
    }
    proposeFor(Cluster.REQUEST_MILLIS);
    cluster.network().heal();
    proposeFor(Cluster.ELECTION_MILLIS);
  }

  private void proposeFor(int millis) {
    for (int passed = 0; passed < millis; passed += Cluster.HEARTBEAT_MILLIS) {
      cluster.running().forEach(Member::propose);
      var _ =
          cluster
              .world()
              .runUntil(
                  () -> {
                    check(cluster.running());
                    return false;
                  },
                  Cluster.HEARTBEAT_MILLIS);
    }
  }

  private void check(List<Member> members) {
    for (Member member : members) {
      ConsensusStatus status = member.consensus().status();
      if (status.leadership().self()) {
        latestLedTerm = Math.max(latestLedTerm, status.leadership().term());
        members.stream()
            .filter(other -> other != member)
            .forEach(other -> requireShown(status, other));
      }
    }
    List<Long> terms = members.stream().map(member -> member.consensus().vouchedTerm()).toList();
    for (long term : terms) {
      boolean hasMajority =
          2 * terms.stream().filter(each -> each == term).count() > members.size();
      if (hasMajority && term != 0 && term < latestLedTerm) {
        throw new BrokenRule(
            ConsensusRules.C17,
            "the members vouch for the terms %s, although term %d has had a leader"
                .formatted(terms, latestLedTerm));
      }
    }
  }

  private static void requireShown(ConsensusStatus leader, Member other) {
    AppliedPoint applied = other.machine().point();
    if (applied.term() == leader.leadership().term() && applied.index() > leader.committedIndex()) {
      throw new BrokenRule(
          ConsensusRules.C17,
          "member %d has applied entry %d, but the leader's status shows only %d as committed"
              .formatted(other.id(), applied.index(), leader.committedIndex()));
    }
  }
}
