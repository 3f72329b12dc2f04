// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import io.cairn.kernel.cluster.Joiner;
import io.cairn.simulator.environment.MemberLife;
import io.cairn.simulator.environment.SimulatedNetwork;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.store.Member;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Obtains a new id for a member that has lost its log, in the same way as a real server. Between
 * the steps of a join, this class also injects crashes of the joining member and of the leader.
 */
@OnLane("simulation")
final class SimulatedRejoin {
  private static final int RESTART_NANOS_MAX = 500_000_000;

  private final SimulatedCluster cluster;
  private final SimulatedMember member;
  private final String url;
  private final Rng rng;

  /** The latest process that has asked for a new id. */
  private @Nullable MemberLife joining;

  private boolean hasFoundLoss;
  private boolean hasPublished;

  SimulatedRejoin(SimulatedCluster cluster, SimulatedMember member, List<Member> joined, Rng rng) {
    this.cluster = cluster;
    this.member = member;
    this.rng = rng;
    this.url =
        joined.stream()
            .filter(each -> each.id() == member.id())
            .map(each -> each.peerUrls().getFirst())
            .findAny()
            .orElse(SimulatedNetwork.urlOf(member.id()));
  }

  String url() {
    return url;
  }

  boolean hasPublished() {
    return hasPublished;
  }

  boolean isRunning() {
    return joining != null && joining.isAlive();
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
   * Runs the startup of the given process. If the member needs a new id, it first asks the cluster
   * for one.
   *
   * @param open opens the data directory once the member has its id
   */
  void run(MemberLife life, Runnable open) {
    if (!needsNewId()) {
      open.run();
      return;
    }
    joining = life;
    Joiner.Environment environment =
        new Joiner.Environment(
            cluster.network().callerOn(member.id(), url, life),
            life,
            life.lane("join"),
            life,
            cluster.rejoins()::drawId,
            life,
            cluster.knobs().electionMillis());
    var _ =
        new Joiner(candidate(), environment, _ -> {})
            .start()
            .whenComplete((ids, failure) -> {
              if (failure != null) {
                cluster.found(new InvariantFailure("stop", member + " failed to join", failure));
              } else {
                cluster.queue().after(0, member + " has its ids", () -> proceed(life, ids, open));
              }
            });
  }

  /**
   * Builds the description of the joining member. If a founding member's directory is empty, the
   * member uses the same options as at its first start.
   */
  private Joiner.Candidate candidate() {
    List<String> contacts =
        cluster.rejoins().listCurrent().stream()
            .filter(other -> other != member)
            .map(other -> other.rejoin().url)
            .toList();
    Optional<Joiner.Ids> founder =
        Optional.of(new Joiner.Ids(SimulatedCluster.CLUSTER_ID, member.id(), List.of()))
            .filter(_ -> !hasFoundLoss && !cluster.bootstrapOf(member.id()).isEmpty());
    long clusterId = hasFoundLoss ? SimulatedCluster.CLUSTER_ID : 0;
    long formerId = hasFoundLoss || founder.isPresent() ? member.id() : 0;
    return new Joiner.Candidate(List.of(url), contacts, clusterId, formerId, founder, false, false);
  }

  private void proceed(MemberLife life, Joiner.Ids ids, Runnable open) {
    if (!life.isAlive()) {
      return;
    }
    if (ids.members().isEmpty()) {
      cluster.reached().count("wiped members that no other member knew as started");
      joining = null;
      life.enter(open);
    } else if (strikes()) {
      cluster.reached().count("callers that crashed after their admission");
      crashAndRestart();
    } else {
      member.crash(false);
      cluster.rejoins().succeed(member, ids);
    }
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
  void logged(String message) {
    if (message.startsWith("published local member")) {
      hasPublished = true;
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
