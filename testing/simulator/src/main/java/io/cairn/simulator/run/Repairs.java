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
import java.util.concurrent.TimeUnit;

/**
 * Repairs the cluster after the fault phase. It first repairs and connects a random majority, while
 * all other members stay broken. It then repairs all members.
 */
@OnLane("simulation")
final class Repairs {
  /** How many times a removed member may be restarted because the others need its vote. */
  private static final int BROUGHT_BACK_MAX = 3;

  /** The time for a first start, which waits ten seconds for a silent peer and may be repeated. */
  private static final long JOIN_NANOS = TimeUnit.MINUTES.toNanos(1);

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
   * Returns the time at which the repairs take effect. The members must make progress from then on.
   * This time may be in the future, because a task that is already running must first finish its
   * slow disk syncs.
   */
  long effectiveNanos() {
    return core.stream()
        .mapToLong(member ->
            member.isNew() ? cluster.queue().now() + JOIN_NANOS : member.disk().slowUntilNanos())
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
   * Keeps a member faulty: it is either stopped, or disconnected in one or both directions. The
   * fault applies equally to its links with all repaired members. Otherwise the faulty member might
   * still communicate with a leader that the other members cannot hear, and help that leader keep
   * its quorum.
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
   * Repairs more members until a majority exists again. The members repaired so far may stop being
   * a majority when a pending membership change takes effect. Also, a lagging member still uses the
   * old configuration, so that configuration needs a repaired majority too.
   *
   * @return whether any member was repaired, in which case the timeout restarts
   */
  boolean repairMoreIfNeeded() {
    if (bringBackIfNeeded() || startFoundersIfAsked()) {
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

  /**
   * Follows the advice of a founder that has never run. With {@code --auto-rejoin}, it waits for
   * all other founders, because any of them may know that it has voted before.
   */
  private boolean startFoundersIfAsked() {
    List<SimulatedMember> faulty =
        core.stream()
            .flatMap(member -> cluster.rejoins().awaitedBy(member).stream())
            .distinct()
            .filter(founder -> !core.contains(founder))
            .toList();
    faulty.forEach(this::repair);
    return !faulty.isEmpty();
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
   * Restarts a removed member if its vote is needed, as an etcd operator would. The vote may be
   * needed by a member that has not yet learned of the removal, and so still uses the old
   * configuration. One example is a cluster that shrinks from two members to one.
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
   * Whether the cluster can still make progress, which requires a majority of the voters to be
   * undamaged. An undamaged voter may have missed the latest membership change and still use an
   * older configuration. The older configuration then needs an undamaged majority too.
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
    for (long voter : voters) {
      // On a shared log, most voters can be unstarted. Simulated ones cannot join without a peer.
      if (core.size() >= size && !core.stream().allMatch(SimulatedMember::needsPeerToJoin)) {
        break;
      }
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
   * Whether the cluster has refused every member whose directory was wiped or rolled back, and
   * those members have exited. A wiped member that is down is started, so that it can be refused.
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
   * Stops removed members that cannot learn of their removal, as an operator would. Such a member
   * knows none of the current members, so it would wait forever.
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
