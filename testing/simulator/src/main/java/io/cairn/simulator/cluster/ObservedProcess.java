// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import io.cairn.conformancetests.consensus.Surroundings;
import io.cairn.internal.Scale;
import io.cairn.kernel.Kernel;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.member.ConsensusSource;
import io.cairn.member.MemberSettings;
import io.cairn.member.Naming;
import io.cairn.member.StartResult;
import io.cairn.member.StorageSource;
import io.cairn.simulator.environment.MemberLife;
import io.cairn.simulator.environment.NetworkEnd;
import io.cairn.simulator.environment.SimulatedNetwork;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Connects one process to the observers of its member. A rejoin changes that member. */
@OnLane("simulation")
final class ObservedProcess implements SimulatedServer.Owner, Naming {
  private static final int RETAINED_REVISIONS = 50;
  private static final long RETAINED_NANOS = TimeUnit.MINUTES.toNanos(10);
  private static final long FREED_COMPARISON_NANOS = TimeUnit.MINUTES.toNanos(3);
  private static final long CONTENT_COMPARISON_NANOS = TimeUnit.MINUTES.toNanos(15);

  final MemberLife life;
  final NetworkEnd network;
  final SimulatedServer server;
  private final SimulatedCluster cluster;
  private SimulatedMember member;

  ObservedProcess(
      SimulatedCluster cluster, SimulatedMember member, MemberLife.Machine machine, Rng rng) {
    this.cluster = cluster;
    this.member = member;
    this.life =
        new MemberLife(cluster.queue(), member.toString(), machine, rng.split("life"), this);
    this.network = cluster.network().attach(member.id(), member.url(), life);
    SimulatedServer.Options options =
        new SimulatedServer.Options(
            member.rejoin().initialCluster(),
            // The object store may fail at the first start, and no operator would repeat that.
            new MemberSettings.Start(false, false, false, false, /* requiresEmptyArchive= */ false),
            new MemberSettings.Upkeep(
                true, cluster.rejoins().isEnabled(), true, cluster.scrubNanos()),
            new KernelOptions.Comparisons(
                Scale.nanos(FREED_COMPARISON_NANOS), Scale.nanos(CONTENT_COMPARISON_NANOS)),
            retention(rng),
            cluster.findArchive().map(SimulatedArchive::options));
    this.server = new SimulatedServer(this, options, cluster.knobs(), cluster.reached(), rng);
  }

  /** One process in three compacts automatically while it is the leader. */
  private static KernelOptions.Retention retention(Rng dice) {
    return switch (dice.below(6)) {
      case 0 -> new KernelOptions.Retention.Revisions(RETAINED_REVISIONS);
      case 1 -> new KernelOptions.Retention.Period(Scale.nanos(RETAINED_NANOS));
      default -> new KernelOptions.Retention.Everything();
    };
  }

  @Override
  public long quotaBytes() {
    return cluster.quotaBytes();
  }

  @Override
  public String resolve(String host) {
    return host;
  }

  @Override
  public long founderId(List<String> peerUrls, String token) {
    return SimulatedNetwork.numberOf(peerUrls.getFirst());
  }

  @Override
  public long clusterId(List<Long> founders) {
    return SimulatedCluster.CLUSTER_ID + (cluster.founders().containsAll(founders) ? 0 : 1);
  }

  @Override
  public long newId(Rng rng) {
    return cluster.rejoins().drawId();
  }

  @Override
  public ConsensusSource consensus(Surroundings surroundings) {
    return new ConsensusSource(
        options -> {
          if (options.memberId() != member.id()) {
            member = cluster.rejoins().succeed(member, options.memberId());
            network.renumber(member.id());
          }
          return member.observe(cluster.consensus().member(options, surroundings));
        },
        _ -> true,
        Optional.empty());
  }

  @Override
  public StorageSource storage() {
    return new StorageSource(
        member.directory().backend(),
        true,
        path ->
            new AuditedEngine(member.directory().openEngine(path), member, cluster.invariants()));
  }

  @Override
  public void opened(Kernel kernel, boolean joins) {
    if (joins && member.isDamaged() && cluster.rejoins().isEnabled()) {
      throw new InvariantFailure("R1", member + " rejoins with its former id");
    }
    member.opened(kernel);
  }

  @Override
  public void connected() {
    member.rebuild().started();
  }

  @Override
  public void foundDamage() {
    member.rebuild().foundDamage();
  }

  @Override
  public void reached(StartResult result) {
    member.reached(result);
  }

  @Override
  public void logged(String message, EventLog.Field... fields) {
    member.logged(message, fields);
  }

  @Override
  public void ran() {
    member.ran();
  }

  @Override
  public void ended(String what, Throwable cause) {
    member.ended(new ExitReason(what, cause));
  }

  @Override
  public boolean allowsProbe(String site) {
    return cluster.allowsProbe(site);
  }
}
