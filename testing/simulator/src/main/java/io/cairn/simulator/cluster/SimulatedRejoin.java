// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import io.cairn.kernel.cluster.ClusterDescription;
import io.cairn.kernel.cluster.Membership;
import io.cairn.member.InitialCluster;
import io.cairn.simulator.environment.SimulatedNetwork;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Member;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Configures a member for joining, and crashes it and the leader between the steps of a join. */
@OnLane("simulation")
final class SimulatedRejoin {
  private static final int RESTART_NANOS_MAX = 500_000_000;

  /** About this many disk operations move the old files aside and create the new ones. */
  private static final int OPERATIONS_MAX = 40;

  private final SimulatedCluster cluster;
  private final SimulatedMember member;
  private final Rng rng;

  private boolean hasFoundLoss;
  private boolean hasPublished;
  private boolean asksForFounders;
  private List<String> contacts = List.of();

  SimulatedRejoin(SimulatedCluster cluster, SimulatedMember member, Rng rng) {
    this.cluster = cluster;
    this.member = member;
    this.rng = rng;
  }

  boolean hasPublished() {
    return hasPublished;
  }

  /**
   * Whether the member must ask the cluster for an id at its next start, instead of simply opening
   * its data directory.
   */
  boolean needsNewId() {
    return cluster.rejoins().isEnabled()
        && (hasFoundLoss || (member.isWiped() && !member.disk().exists("member/FORMAT")));
  }

  /**
   * Returns the value of {@code --initial-cluster} that an operator would give to the next start.
   */
  InitialCluster initialCluster() {
    if (cluster.rejoins().isEnabled()
        && (member.isDamaged() || cluster.rejoins().isDrawn(member.id()))) {
      return initialCluster(cluster.members().keySet(), false);
    }
    if (cluster.founders().contains(member.id())) {
      return initialCluster(cluster.founders(), false);
    }
    List<List<Long>> lists =
        cluster.members().values().stream()
            .filter(SimulatedMember::isUp)
            .map(other ->
                other.kernel().members().membership().members().stream().map(Member::id).toList())
            .filter(ids -> ids.contains(member.id()))
            .toList();
    return initialCluster(
        lists.isEmpty() ? cluster.members().keySet() : lists.get(rng.below(lists.size())), true);
  }

  private InitialCluster initialCluster(Collection<Long> ids, boolean joins) {
    Map<String, List<String>> urls = new TreeMap<>();
    ids.forEach(id -> urls.put(nameOf(id), List.of(cluster.urlOf(id))));
    contacts = ids.stream().map(cluster::urlOf).filter(url -> !url.equals(member.url())).toList();
    return new InitialCluster(nameOf(member.id()), urls, joins, "", List.of(member.url()));
  }

  /** Whether the process waits to join, although {@code --initial-cluster} names no other voter. */
  boolean hasOutdatedContacts() {
    return member.isRunning()
        && needsNewId()
        && cluster.invariants().configuration().voters().stream()
            .map(cluster::urlOf)
            .noneMatch(contacts::contains);
  }

  /**
   * Whether the member has never run, and its log tells the operator to start the other founders.
   */
  boolean asksForFounders() {
    return asksForFounders && member.isNew() && member.isRunning();
  }

  private String nameOf(long id) {
    return "m" + SimulatedNetwork.numberOf(cluster.urlOf(id));
  }

  /**
   * Makes this member appear unstarted in a peer's description. A shared log can commit a member's
   * attributes before its first start is recorded. A real member then takes a new id without asking
   * its peers. A simulated one keeps its id, which they would refuse.
   */
  Bytes hideAttributes(Bytes description) {
    ClusterDescription found = ClusterDescription.decode(description);
    Membership known = found.membership();
    List<Member> members =
        known.members().stream()
            .map(each ->
                each.id() == member.id()
                    ? new Member(each.id(), "", each.peerUrls(), List.of(), each.learner())
                    : each)
            .toList();
    Membership edited =
        new Membership(
            members, known.removed(), known.clusterVersion(), "", List.of(), known.level());
    return new ClusterDescription(found.clusterId(), found.memberId(), edited, found.joinMode())
        .encode();
  }

  /** Repeats a start that has found no peer with the expected member list. */
  boolean retries(ExitReason reason) {
    boolean retries =
        reason.what().startsWith("cannot fetch cluster info")
            || reason.what().startsWith("error validating peerURLs");
    if (retries) {
      member.restartAfter(RESTART_NANOS_MAX, Optional.empty());
    }
    return retries;
  }

  /** Called when the process restarts to rejoin. */
  void foundLoss() {
    hasFoundLoss = true;
  }

  /** Called when a process has exited because of an injected fault. */
  void exited(ExitReason reason) {
    boolean isLost =
        reason.isRefusedByOthers()
            || (reason.cause() instanceof ConsensusException failure && failure.isLogLost());
    if (isLost && cluster.rejoins().isEnabled()) {
      hasFoundLoss = true;
      restartLater();
    }
  }

  /** Called for every message that the member logs. */
  void logged(String message, EventLog.Field... fields) {
    if (message.startsWith("published local member")) {
      hasPublished = true;
    } else if (message.startsWith("this member cannot join")
        && List.of(fields).toString().contains("has been removed from the cluster")) {
      member.departed();
    } else if (message.startsWith("this member cannot join")) {
      asksForFounders = List.of(fields).toString().contains("when all initial members respond");
    } else if (message.startsWith("this member is repairing itself") && needsNewId() && strikes()) {
      cluster.reached().count("power cuts during a rejoin");
      member.crashWithin(rng.below(OPERATIONS_MAX));
      cluster.queue().after(RESTART_NANOS_MAX, member + " gets power", this::restartLater);
    } else if (message.startsWith("added a learner at its own request")) {
      cluster.rejoins().checkOneAtATime();
    } else if (message.startsWith("removed a member that has lost its log") && strikes()) {
      cluster.reached().count("leaders that crashed after a removal");
      cluster.queue().after(0, member + " crashes after a removal", this::crashAndRestart);
    }
  }

  private boolean strikes() {
    return !cluster.rejoins().areFaultsOver() && rng.below(4) == 0;
  }

  private void crashAndRestart() {
    member.crash(rng.below(2) == 0);
    restartLater();
  }

  private void restartLater() {
    cluster
        .queue()
        .after(
            1 + rng.below(RESTART_NANOS_MAX),
            member + " starts again",
            () -> {
              if (!cluster.rejoins().areFaultsOver() && !member.isRemoved()) {
                member.start();
              }
            });
  }
}
