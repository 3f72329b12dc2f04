// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import static io.cairn.simulator.cluster.LeadershipRule.READ_BY_INDEX;
import static io.cairn.simulator.cluster.LeadershipRule.READ_BY_POLL;
import static io.cairn.simulator.cluster.LeadershipRule.RENEWAL_BY_INDEX;
import static io.cairn.simulator.cluster.LeadershipRule.RENEWAL_BY_POLL;
import static io.cairn.simulator.cluster.LeadershipRule.RENEWAL_BY_SENDER;

import io.cairn.simulator.history.Call;
import io.cairn.spi.consensus.ConsensusStatus;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.TxnRequest;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks that the kernel has consensus confirm the leader before each linearizable read and each
 * lease renewal (D6 and D7 of docs/internals/simulator.md). A skipped confirmation causes a wrong
 * response only if another leader is elected at that very moment. Checking the responses alone
 * would therefore rarely find such a bug.
 */
@OnLane("simulation")
public final class KernelDecisions {
  private final SimulatedCluster cluster;

  /** For each member, the time at which it made its latest successful read index request. */
  private final Map<Long, Long> confirmed = new TreeMap<>();

  /**
   * The time of the latest successful read index request by a lessor. A lessor is a member that may
   * renew leases.
   */
  private long lessorConfirmed;

  /** For each term and member, the time at which the member last vouched for the term. */
  private final Map<Long, Map<Long, Long>> vouched = new TreeMap<>();

  /** Like {@link #confirmed}, but without what members have vouched for. */
  private final Map<Long, Long> confirmedByIndex = new TreeMap<>();

  private long lessorConfirmedByIndex;
  private long moments;

  KernelDecisions(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /**
   * Returns the logical time. The value increases each time it is read, so it also orders actions
   * within a single simulation event.
   */
  public long now() {
    return ++moments;
  }

  /**
   * Records that a member has received a read index.
   *
   * @param isLessor whether the member may renew leases. Two conditions must hold: the member
   *     applied an entry of its own term before it requested the index, and it has been the leader
   *     ever since that request
   */
  void confirmed(SimulatedMember member, long askedAt, boolean isLessor) {
    confirmedByIndex.merge(member.id(), askedAt, Math::max);
    lessorConfirmedByIndex = Math.max(lessorConfirmedByIndex, isLessor ? askedAt : 0);
    note(member, askedAt, isLessor);
  }

  private void note(SimulatedMember member, long askedAt, boolean isLessor) {
    confirmed.merge(member.id(), askedAt, Math::max);
    if (isLessor) {
      lessorConfirmed = Math.max(lessorConfirmed, askedAt);
    }
  }

  /** Records that a member vouches for a term. A lessor is confirmed since a majority did so. */
  void vouched(SimulatedMember member, long term, boolean isLessor) {
    Map<Long, Long> times = vouched.computeIfAbsent(term, _ -> new TreeMap<>());
    times.put(member.id(), now());
    if (isLessor) {
      long[] sorted =
          member.status().configuration().voters().stream()
              .mapToLong(voter -> times.getOrDefault(voter, 0L))
              .sorted()
              .toArray();
      note(member, sorted[(sorted.length - 1) / 2], true);
    }
  }

  /** Checks a member's response to a call. The member received the call at {@code calledAt}. */
  public void answers(SimulatedMember member, Call call, long calledAt, Object response) {
    count(member, call, calledAt, response);
    if (needsReadIndex(call) && confirmed.getOrDefault(member.id(), 0L) < calledAt) {
      cluster.found(
          new InvariantFailure(
              "D6", member + " responds to " + call + " without a new read index"));
    }
    if (response instanceof LeaseService.KeptAlive kept
        && kept.ttlSeconds() > 0
        && lessorConfirmed < calledAt) {
      cluster.found(
          new InvariantFailure(
              "D7",
              member
                  + " responds to "
                  + kept
                  + ", but no leader that tracks lease deadlines was confirmed after the call"));
    }
  }

  /** With up to three voters, a follower's renewal needs no poll. */
  private void count(SimulatedMember member, Call call, long calledAt, Object response) {
    if (needsReadIndex(call)) {
      boolean hasIndex = confirmedByIndex.getOrDefault(member.id(), 0L) >= calledAt;
      cluster.reached().count((hasIndex ? READ_BY_INDEX : READ_BY_POLL).text());
    } else if (response instanceof LeaseService.KeptAlive kept && kept.ttlSeconds() > 0) {
      ConsensusStatus status = member.status();
      LeadershipRule vouching =
          status.leadership().self() || status.configuration().voters().size() > 3
              ? RENEWAL_BY_POLL
              : RENEWAL_BY_SENDER;
      cluster
          .reached()
          .count((lessorConfirmedByIndex >= calledAt ? RENEWAL_BY_INDEX : vouching).text());
    }
  }

  /**
   * Whether a call needs a read index. A nested transaction needs none, because it goes through the
   * log even if it is read-only, as in etcd.
   */
  private static boolean needsReadIndex(Call call) {
    boolean isNested =
        call instanceof Call.Txn(TxnRequest txn)
            && Stream.concat(txn.success().stream(), txn.failure().stream())
                .anyMatch(TxnRequest.class::isInstance);
    return call.isRead() && !call.isSerializable() && !isNested;
  }
}
