// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import io.cairn.archive.archiver.Archiver;
import io.cairn.conformancetests.consensus.Surroundings;
import io.cairn.kernel.Kernel;
import io.cairn.kernel.directory.EngineDirectories;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.options.SpareMemory;
import io.cairn.simulator.environment.MemberLife;
import io.cairn.simulator.parts.CoreInside;
import io.cairn.simulator.parts.Knobs;
import io.cairn.simulator.parts.KnownLog;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.environment.Probe;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.Scale;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.store.Member;
import io.cairn.spi.tracing.RequestTracer;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The components of one process, assembled as in a server but with observers between them.
 *
 * @param kernel the kernel, which is open but not started
 * @param consensus the kernel's consensus engine
 * @param log the location of the consensus log, if the engine reports it
 */
record SimulatedServer(Kernel kernel, Consensus consensus, List<KnownLog> log) {
  private static final int REQUEST_BYTES = 4_000;
  private static final int TXN_OPERATIONS_MAX = 128;
  private static final long WAITING_BYTES = 1 << 20;
  private static final int WAITING_MAX = 1000;
  private static final int CACHE_BYTES = 1 << 20;

  /**
   * The minimum size of the value cache in bytes. This is enough for the cache's table and a few
   * records.
   */
  private static final int CACHE_BYTES_MIN = 6 << 10;

  /**
   * The secondary cache gets a random memory limit of at most this many bytes. With the simulator's
   * scaled-down sizes, a cache shard can then have anything from zero to many segments.
   */
  private static final int SPARE_BYTES_MAX = 1 << 20;

  private static final int RETAINED_REVISIONS = 50;
  private static final long RETAINED_NANOS = TimeUnit.MINUTES.toNanos(10);
  private static final long FREED_COMPARISON_NANOS = TimeUnit.MINUTES.toNanos(3);
  private static final long CONTENT_COMPARISON_NANOS = TimeUnit.MINUTES.toNanos(15);

  /**
   * The parameters for starting one process of a member.
   *
   * @param identity the identity stored in the member's directory
   * @param joined the member list that the operator supplied when the member joined; empty for an
   *     initial member
   * @param dice the member's random number generator
   * @param number how many times the member has been started
   */
  record Start(MemberIdentity identity, List<Member> joined, Rng dice, long number) {}

  /**
   * Recovers the state from the directory, without starting consensus. Returns null if the process
   * rebuilds its engine instead.
   */
  static @Nullable SimulatedServer open(
      SimulatedCluster cluster,
      SimulatedMember member,
      SimulatedDirectory directory,
      MemberLife life,
      Start start)
      throws IOException {
    Knobs knobs = cluster.knobs();
    MemberIdentity identity = start.identity();
    Rng random = start.dice().split("random " + start.number());
    PeerNetwork network =
        cluster.network().attach(member.id(), identity.incarnation(), identity.boot(), life);
    Consensus engine =
        cluster
            .consensus()
            .member(
                consensusOptions(cluster, member, identity),
                new Surroundings(directory.disk(), life, life, random, life, life, network));
    if (engine instanceof CoreInside core) {
      core.observe(member.log());
    }
    List<KnownLog> log = engine instanceof KnownLog known ? List.of(known) : List.of();
    EngineDirectories engines =
        new EngineDirectories(
            directory.disk(),
            path -> new AuditedEngine(directory.openEngine(path), member, cluster.invariants()),
            () -> truncatedIndex(engine, log));
    if (member.rebuild().fetches(life, engines, engine, network)) {
      return null;
    }
    engines.keepIndexImage(identity);
    StorageEngine storage = engines.open();
    Consensus observed = new ObservedConsensus(engine, member, cluster);
    SimulatedAccess access = SimulatedAccess.of(life, random.split("access"));
    Kernel kernel =
        Kernel.open(
            kernelOptions(knobs, member, start),
            new Kernel.Parts(
                storage, engines, observed, network, access.control(), access.authenticator()),
            new Kernel.Environment(
                life,
                life,
                random.split("kernel"),
                life,
                probe(cluster, start),
                RequestTracer.OFF,
                KernelOptions.Warnings.NONE,
                life,
                spareMemory(cluster, random.split("spare"))));
    cluster
        .findArchive()
        .ifPresent(archive -> new Archiver(kernel.archiveSources(), archive.options()));
    return new SimulatedServer(kernel, observed, log);
  }

  /**
   * Returns the memory limit of the secondary cache. The limit changes each time the member reads
   * it.
   */
  private static SpareMemory spareMemory(SimulatedCluster cluster, Rng dice) {
    return borrowedBytes -> {
      long limit = dice.below(SPARE_BYTES_MAX);
      if (borrowedBytes > 0) {
        cluster
            .reached()
            .count(limit < borrowedBytes ? "secondary cache reduced" : "secondary cache in use");
      }
      return limit;
    };
  }

  /**
   * Chooses a random retention policy. One member in three compacts automatically while it is the
   * leader.
   */
  private static KernelOptions.Retention retention(Rng dice) {
    return switch (dice.below(6)) {
      case 0 -> new KernelOptions.Retention.Revisions(RETAINED_REVISIONS);
      case 1 -> new KernelOptions.Retention.Period(Scale.nanos(RETAINED_NANOS));
      default -> new KernelOptions.Retention.Everything();
    };
  }

  /**
   * Returns a probe that fires at random. When the probe fires, the calling code takes a valid but
   * unlikely path.
   */
  private static Probe probe(SimulatedCluster cluster, Start start) {
    int perMille = cluster.knobs().probePerMille();
    Rng dice = start.dice().split("probe " + start.number());
    return site -> {
      boolean hit = perMille > 0 && dice.below(1000) < perMille;
      if (hit) {
        cluster.reached().count("probe " + site);
      }
      return hit;
    };
  }

  /**
   * Returns the index up to which the consensus log has been truncated. An engine may also report
   * this index through the deprecated {@code cutIndex} method, so the greater value is used.
   */
  @SuppressWarnings("deprecation")
  private static long truncatedIndex(Consensus engine, List<KnownLog> log) {
    return Math.max(
        engine.truncatedIndex(), log.stream().mapToLong(KnownLog::cutIndex).max().orElse(0));
  }

  private static ConsensusOptions consensusOptions(
      SimulatedCluster cluster, SimulatedMember member, MemberIdentity identity) {
    Knobs knobs = cluster.knobs();
    return new ConsensusOptions(
        SimulatedCluster.CLUSTER_ID,
        member.id(),
        identity.incarnation(),
        identity.boot(),
        cluster.bootstrapOf(member.id()),
        knobs.heartbeatMillis(),
        knobs.electionMillis(),
        true,
        knobs.requestMillis(),
        WAITING_BYTES + 4L * knobs.longestValueBytes(),
        WAITING_MAX,
        false,
        0);
  }

  private static KernelOptions kernelOptions(Knobs knobs, SimulatedMember member, Start start) {
    return new KernelOptions(
        SimulatedCluster.CLUSTER_ID,
        member.id(),
        REQUEST_BYTES + knobs.longestValueBytes(),
        TXN_OPERATIONS_MAX,
        0,
        knobs.electionMillis(),
        knobs.requestMillis(),
        false,
        new KernelOptions.Watch(knobs.progressMillis(), knobs.fragmentBytes()),
        new KernelOptions.Cluster(
            member.toString(),
            List.of("http://" + member + ":2379"),
            false,
            3,
            start.dice().below(4) != 0,
            true,
            start.joined(),
            new KernelOptions.Comparisons(
                Scale.nanos(FREED_COMPARISON_NANOS), Scale.nanos(CONTENT_COMPARISON_NANOS))),
        retention(start.dice().split("retention")),
        new KernelOptions.Memory(
            knobs.recentBytes(), Math.max(CACHE_BYTES_MIN, Scale.bytes(CACHE_BYTES))),
        new KernelOptions.Flush(
            knobs.flushOperations(),
            knobs.flushBytes(),
            knobs.flushMillis(),
            knobs.unflushedBytes(),
            knobs.barrierBytes()));
  }
}
