// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import io.cairn.archive.archiver.ArchiveOptions;
import io.cairn.authrbac.RbacPlugin;
import io.cairn.conformancetests.consensus.Surroundings;
import io.cairn.environment.GivenSettings;
import io.cairn.internal.Probe;
import io.cairn.internal.Scale;
import io.cairn.kernel.Kernel;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.directory.Repairs;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.options.SpareMemory;
import io.cairn.member.ConsensusSource;
import io.cairn.member.InitialCluster;
import io.cairn.member.MemberComponent;
import io.cairn.member.MemberHost;
import io.cairn.member.MemberRun;
import io.cairn.member.MemberSettings;
import io.cairn.member.Naming;
import io.cairn.member.StartResult;
import io.cairn.member.StorageSource;
import io.cairn.simulator.environment.MemberLife;
import io.cairn.simulator.parts.Knobs;
import io.cairn.spi.auth.AccessPlugin;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.network.MemberNetwork;
import io.cairn.spi.plugin.HealthCheck;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.store.Member;
import io.cairn.spi.tracing.RequestTracer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One process of a member: the server's {@link MemberComponent} in a simulated environment. */
@OnLane("simulation")
public final class SimulatedServer implements MemberHost {
  private static final int REQUEST_BYTES = 4_000;
  private static final int TXN_OPERATIONS_MAX = 128;
  private static final long WAITING_BYTES = 1 << 20;
  private static final int WAITING_MAX = 1000;
  private static final int CACHE_BYTES = 1 << 20;

  /**
   * The minimum size of the record cache in bytes. This is enough for the cache's table and a few
   * records.
   */
  private static final int CACHE_BYTES_MIN = 6 << 10;

  /**
   * The borrowed cache gets a random memory limit of at most this many bytes. With the simulator's
   * scaled-down sizes, it can then have anything from zero to many segments.
   */
  private static final int SPARE_BYTES_MAX = 1 << 20;

  /** What differs between the kinds of runs, and what they observe. */
  public interface Owner extends MemberLife.Observer {
    /** Creates the consensus engine. */
    ConsensusSource consensus(Surroundings surroundings);

    StorageSource storage();

    /** Called before consensus starts. {@code joins} tells whether peers have supplied the id. */
    void opened(Kernel kernel, boolean joins);

    /** The quota, or 0 for the default. */
    default long quotaBytes() {
      return 0;
    }

    default boolean allowsProbe(String site) {
      return true;
    }

    /** The URL that the member advertises to clients. */
    default String clientUrl(String name) {
      return "http://" + name + ":2379";
    }

    /** Called when consensus has accepted the state of the engine. */
    default void connected() {}

    /** Called when the running member decides to rebuild its engine. */
    default void foundDamage() {}

    /** Called when the running member would restart its process to rejoin. */
    default void restartToRejoin() {}

    /** Called when the start has ended, and again if a serving member is removed. */
    void reached(StartResult result);
  }

  /** The command line of the process. */
  public record Options(
      InitialCluster cluster,
      MemberSettings.Start start,
      MemberSettings.Upkeep upkeep,
      KernelOptions.Comparisons comparisons,
      KernelOptions.Retention retention,
      Optional<ArchiveOptions> archive) {}

  private final Owner owner;
  private final Options options;
  private final Knobs knobs;
  private final CoverageCounters reached;
  private final Rng rng;
  private @Nullable MemberRun run;
  private boolean joins;

  /** Creates a process that has not started. */
  public SimulatedServer(
      Owner owner, Options options, Knobs knobs, CoverageCounters reached, Rng rng) {
    this.owner = owner;
    this.options = options;
    this.knobs = knobs;
    this.reached = reached;
    this.rng = rng;
  }

  /** Starts the member. {@code previous} is the result that has asked for this start, if any. */
  public void start(
      MemberLife life,
      Disk disk,
      MemberNetwork network,
      Naming naming,
      Optional<StartResult.Restart> previous) {
    RbacPlugin rbac = new RbacPlugin(rng.split("access")::next);
    // There is nothing to protect, so passwords are cheap. Tokens expire within a run.
    Map<String, String> logins = Map.of("bcrypt-cost", "4", "auth-token-ttl", "1");
    AccessPlugin.Parts access =
        rbac.create(PluginContext.of(new GivenSettings(rbac.options(), logins), life));
    MemberSettings.Log log =
        new MemberSettings.Log(
            knobs.heartbeatMillis(),
            knobs.electionMillis(),
            knobs.requestMillis(),
            true,
            rng.below(2) == 0,
            WAITING_BYTES + 4L * knobs.longestValueBytes(),
            WAITING_MAX,
            0);
    MemberRun member =
        MemberComponent.builder()
            .settings(new MemberSettings(options.cluster(), log, options.start(), options.upkeep()))
            .environment(
                new Kernel.Environment(
                    life,
                    life,
                    rng.split("kernel"),
                    life,
                    probe(),
                    RequestTracer.OFF,
                    KernelOptions.Warnings.NONE,
                    life,
                    spareMemory(rng.split("spare"))))
            .volume(() -> disk)
            .repairs(new Repairs(disk, life, life, 0))
            .network(network)
            .naming(naming)
            .storage(owner.storage())
            .consensus(
                owner.consensus(
                    new Surroundings(
                        disk, life, life, rng.split("consensus"), life, life, network)))
            .access(access)
            .host(this)
            .build()
            .member();
    run = member;
    Lane lane = life.lane("start");
    // Results are handled in tasks of their own, because a future would swallow the owner's errors.
    life.enter(() -> {
      var _ =
          member
              .start(previous, lane::execute, new CompletableFuture<>())
              .thenAccept(result -> lane.execute(() -> report(member, result, lane)));
    });
  }

  private void report(MemberRun member, StartResult result, Lane lane) {
    if (result instanceof StartResult.Serving) {
      member
          .departed()
          .thenRun(() -> lane.execute(() -> report(member, new StartResult.Removed(), lane)));
    } else {
      member.recordDeparture();
    }
    owner.reached(result);
  }

  /** Handles a fatal failure, and returns whether the next start rebuilds the engine. */
  public boolean repairsAtNextStart(Throwable failure) {
    return run != null && run.repairsAtNextStart(failure);
  }

  /** Releases the memory of a process that has exited. */
  public void close() {
    if (run != null) {
      run.close();
    }
  }

  @Override
  public Optional<ArchiveOptions> archive() {
    return options.archive();
  }

  @Override
  public void opened(Kernel kernel) {
    owner.opened(kernel, joins);
  }

  @Override
  public void connected(Kernel kernel) {
    owner.connected();
  }

  @Override
  public void restartToRejoin() {
    owner.restartToRejoin();
  }

  @Override
  public void addCheck(String name, HealthCheck check) {
    if (name.equals("repair")
        && check.problems().stream()
            .anyMatch(problem -> problem.severity() == HealthCheck.Severity.FAILURE)) {
      owner.foundDamage();
    }
  }

  /**
   * Lends memory to the cache, on and off the heap. The limit changes each time the member reads
   * it.
   */
  private SpareMemory spareMemory(Rng dice) {
    return new SpareMemory() {
      private int segments;

      @Override
      public long limitBytes(long borrowedBytes) {
        long limit = dice.below(SPARE_BYTES_MAX);
        if (borrowedBytes > 0) {
          reached.count(limit < borrowedBytes ? "borrowed cache reduced" : "borrowed cache in use");
        }
        return limit;
      }

      @Override
      public byte @Nullable [] tryAllocate(int bytes) {
        return segments++ % 3 == 0 ? new byte[bytes] : null;
      }
    };
  }

  /**
   * Returns a probe that fires at random. When the probe fires, the calling code takes a valid but
   * unlikely path.
   */
  private Probe probe() {
    int perMille = knobs.probePerMille();
    Rng dice = rng.split("probe");
    return site -> {
      boolean hit = perMille > 0 && dice.below(1000) < perMille && owner.allowsProbe(site);
      if (hit) {
        reached.count("probe " + site);
      }
      return hit;
    };
  }

  @Override
  public KernelOptions kernelOptions(MemberIdentity self, List<Member> joined) {
    joins = !joined.isEmpty();
    String name = options.cluster().self();
    return new KernelOptions(
        self.clusterId(),
        self.memberId(),
        REQUEST_BYTES + Math.max(knobs.longestValueBytes(), knobs.segmentBytes() / 8),
        TXN_OPERATIONS_MAX,
        owner.quotaBytes(),
        knobs.electionMillis(),
        knobs.requestMillis(),
        false,
        new KernelOptions.Watch(knobs.progressMillis(), knobs.fragmentBytes()),
        new KernelOptions.Cluster(
            name,
            List.of(owner.clientUrl(name)),
            false,
            3,
            rng.below(4) != 0,
            true,
            joined,
            options.comparisons(),
            0),
        options.retention(),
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
