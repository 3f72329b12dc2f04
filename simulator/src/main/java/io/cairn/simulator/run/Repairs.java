// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.run;

import io.cairn.simulator.cluster.SimulatedCluster;
import io.cairn.simulator.cluster.SimulatedMember;
import io.cairn.simulator.environment.SimulatedNetwork;
import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Repairs the cluster after the fault phase. It first repairs and connects a random majority, while
 * all other members stay broken. It then repairs all members.
 */
@OnLane("simulation")
final class Repairs {
  /** How many times a removed member may be restarted because the others need its vote. */
  private static final int BROUGHT_BACK_MAX = 3;

  private final SimulatedCluster cluster;
  private final Rng rng;

  /** The repaired members, which form a majority; empty while faults continue. */
  private final List<SimulatedMember> core = new ArrayList<>();

  /** Maps each removed member's ID to the number of times it has been restarted. */
  private final Map<Long, Integer> broughtBack = new TreeMap<>();

  Repairs(SimulatedCluster cluster, Rng rng) {
    this.cluster = cluster;
    this.rng = rng;
  }

  /** The repaired members, which form a majority. The list may grow later. */
  List<SimulatedMember> core() {
    return core;
  }

  /**
   * Returns the time from which the repaired members must make progress. This time can be later
   * than the repair, because a task that has already begun still takes the full time of all its
   * slow syncs.
   */
  long effectiveNanos() {
    return core.stream()
        .mapToLong(member -> member.disk().slowUntilNanos())
        .reduce(cluster.queue().now(), Math::max);
  }

  /** Repairs a random majority; all other members stay broken. */
  void repairMajority() {
    majority().forEach(this::repair);
    for (SimulatedMember other : cluster.members().values()) {
      if (!core.contains(other)) {
        stayBroken(other);
      }
    }
  }

  /**
   * Keeps a member faulty: stopped, or disconnected in one or both directions. The member's links
   * to all repaired members are broken in the same way. Otherwise it could keep a leader's quorum
   * alive while the other members cannot hear that leader.
   */
  private void stayBroken(SimulatedMember other) {
    cluster.outside().cutOff(other.id(), true);
    int how = rng.below(4);
    if (how == 0) {
      other.crash(false);
    }
    for (SimulatedMember member : core) {
      cluster
          .network()
          .wire(other.id(), member.id(), SimulatedNetwork.Wire.GOOD.withOpen(how == 3));
      cluster
          .network()
          .wire(member.id(), other.id(), SimulatedNetwork.Wire.GOOD.withOpen(how == 2));
    }
  }

  /** Repairs a member and its connections to the members that are already repaired. */
  private void repair(SimulatedMember member) {
    cluster.outside().cutOff(member.id(), false);
    member.repair();
    core.add(member);
    for (SimulatedMember other : core) {
      cluster.network().wire(member.id(), other.id(), SimulatedNetwork.Wire.GOOD);
      cluster.network().wire(other.id(), member.id(), SimulatedNetwork.Wire.GOOD);
    }
  }

  /**
   * Repairs more members until a majority exists again. The first repair may not be enough, because
   * a pending membership change can alter the voters afterwards. Also, a member that has not
   * applied a change still needs a majority of the previous voters.
   *
   * @return whether any member was repaired, in which case the timeout restarts
   */
  boolean repairMoreIfNeeded() {
    if (bringBackIfNeeded()) {
      return true;
    }
    List<Configuration> counting = new ArrayList<>();
    counting.add(newestConfiguration());
    for (SimulatedMember member : core) {
      if (member.isUp()) {
        counting.add(member.status().configuration());
      }
    }
    boolean more = false;
    for (Configuration configuration : counting) {
      more |= repairMajorityOf(configuration.voters());
    }
    return more;
  }

  private boolean repairMajorityOf(List<Long> voting) {
    int needed = voting.size() / 2 + 1;
    long repaired = core.stream().filter(member -> voting.contains(member.id())).count();
    boolean more = false;
    for (long voter : intact(voting)) {
      SimulatedMember known = cluster.members().get(voter);
      if (!core.isEmpty() && repaired < needed && (known == null || !core.contains(known))) {
        repair(known != null ? known : cluster.add(voter));
        repaired++;
        more = true;
      }
    }
    return more;
  }

  /**
   * Restarts a removed member if its vote is needed, as an etcd operator would. Until another
   * member learns of the removal, it still counts the removed member as a voter. This also affects
   * the member that remains of a two-member cluster.
   */
  private boolean bringBackIfNeeded() {
    for (SimulatedMember member : List.copyOf(core)) {
      List<Long> voting = member.isUp() ? member.status().configuration().voters() : List.of();
      long up = core.stream().filter(other -> other.isUp() && voting.contains(other.id())).count();
      if (voting.isEmpty() || up > voting.size() / 2 || cluster.leader() != null) {
        continue;
      }
      for (long voter : voting) {
        SimulatedMember gone = cluster.members().get(voter);
        if (gone != null
            && gone.isRemoved()
            && !gone.isUp()
            && !gone.isDamaged()
            && !gone.isSpoiled()
            && broughtBack.merge(voter, 1, Integer::sum) <= BROUGHT_BACK_MAX) {
          core.remove(gone);
          gone.bringBack();
          repair(gone);
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Whether a majority of the voters still have all their data. If an undamaged voter has not
   * learned of the latest membership change, the condition must also hold for that voter's older
   * configuration.
   */
  boolean canProceed() {
    List<Long> voters = newestConfiguration().voters();
    List<Long> candidates = intact(voters);
    return hasIntactMajority(voters)
        && cluster.members().values().stream()
            .filter(member ->
                candidates.contains(member.id()) && member.knownVoters().contains(member.id()))
            .allMatch(member -> hasIntactMajority(member.knownVoters()));
  }

  private boolean hasIntactMajority(List<Long> voters) {
    return intact(voters).size() > voters.size() / 2;
  }

  /** Filters {@code ids} down to the members whose log and storage engine are both undamaged. */
  private List<Long> intact(List<Long> ids) {
    return undamaged(ids).stream()
        .filter(id -> {
          SimulatedMember member = cluster.members().get(id);
          return member == null || !member.isSpoiled();
        })
        .toList();
  }

  private List<Long> undamaged(List<Long> ids) {
    return ids.stream()
        .filter(id -> {
          SimulatedMember member = cluster.members().get(id);
          return member == null ? !cluster.rejoins().isDrawn(id) : !member.isDamaged();
        })
        .toList();
  }

  /**
   * Picks a random majority of the voters. The voters come from the newest configuration that any
   * member has applied.
   */
  private List<SimulatedMember> majority() {
    List<Long> voting = newestConfiguration().voters();
    List<Long> voters = new ArrayList<>(intact(voting));
    for (int i = voters.size() - 1; i > 0; i--) {
      voters.set(i, voters.set(rng.below(i + 1), voters.get(i)));
    }
    int quorum = voting.size() / 2 + 1;
    int size = quorum + rng.below(voters.size() - quorum + 1);
    List<SimulatedMember> core = new ArrayList<>();
    for (long voter : voters.subList(0, size)) {
      SimulatedMember known = cluster.members().get(voter);
      core.add(known != null ? known : cluster.add(voter));
    }
    return core;
  }

  /** The newest configuration that any member has applied. */
  Configuration newestConfiguration() {
    Configuration newest = cluster.invariants().configuration();
    if (!newest.voters().isEmpty()) {
      return newest;
    }
    List<Long> founders = new ArrayList<>(cluster.members().keySet());
    return new Configuration(founders, List.of());
  }

  /**
   * Repairs all current members of the cluster. A pending membership change may still be applied
   * meanwhile.
   *
   * @param repaired the members repaired so far; this method adds to the list
   */
  List<SimulatedMember> repairAllMembers(List<SimulatedMember> repaired) {
    Configuration newest = newestConfiguration();
    List<Long> ids = new ArrayList<>(newest.voters());
    ids.addAll(newest.learners());
    List<SimulatedMember> all = new ArrayList<>();
    for (long id : undamaged(ids)) {
      SimulatedMember known = cluster.members().get(id);
      SimulatedMember member = known != null ? known : cluster.add(id);
      if (!repaired.contains(member)) {
        repaired.add(member);
        member.repair();
      }
      all.add(member);
    }
    stopUnreachableRemovedMembers(ids);
    return all;
  }

  /**
   * Whether all wiped or rolled-back members have been refused and have exited. This method also
   * starts wiped members that are down.
   */
  boolean areOutdatedRefused() {
    Configuration newest = newestConfiguration();
    boolean all = true;
    for (SimulatedMember member : cluster.members().values()) {
      boolean belongs =
          newest.voters().contains(member.id()) || newest.learners().contains(member.id());
      if (belongs && member.isWiped() && !member.isRefused()) {
        member.repair();
        all = false;
      }
      all &= !(belongs && member.isRolledBack() && member.isUp());
    }
    return all;
  }

  /**
   * Stops removed members that would otherwise wait forever, as an operator would. If a removed
   * member knows none of the current members, it cannot contact them, so it never learns of its
   * removal.
   */
  private void stopUnreachableRemovedMembers(List<Long> belonging) {
    List<Long> current = undamaged(belonging);
    for (SimulatedMember member : cluster.members().values()) {
      if (!belonging.contains(member.id()) && member.isUp()) {
        Configuration known = member.status().configuration();
        if (known.voters().stream().noneMatch(current::contains)) {
          member.crash(false);
        }
      }
    }
  }
}
