// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import io.cairn.conformancetests.consensus.ConsensusFixture;
import io.cairn.conformancetests.consensus.SharedSurroundings;
import io.cairn.conformancetests.consensus.Surroundings;
import io.cairn.consensusraft.log.LogCompactor;
import io.cairn.consensusraft.runtime.RaftConsensus;
import io.cairn.consensusraft.runtime.RaftSizes;
import io.cairn.consensusraft.wal.WalOptions;
import io.cairn.environment.SplitMixRng;
import io.cairn.internal.Probe;
import io.cairn.kernel.Kernel;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.member.MemberComponent;
import io.cairn.member.MemberHost;
import io.cairn.member.MemberRun;
import io.cairn.member.MemberSettings;
import io.cairn.races.Threads;
import io.cairn.simulator.postgres.SimulatedPostgres;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.Member;
import io.cairn.spi.tracing.RequestTracer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Whole members on real lanes. Their disks, network, engines and database are in memory. */
public final class Members {
  private static final MemberSettings.Log LOG =
      new MemberSettings.Log(100, 1000, 7000, true, true, 1 << 20, 100, 0);

  /** A few writes fill a segment, and a member that misses a few needs a snapshot. */
  private static final RaftSizes SIZES =
      new RaftSizes(
          new WalOptions(RaftConsensus.DIRECTORY, 8 << 10, 1),
          new LogCompactor.Kept(2, 1, 1 << 20, 4 << 10),
          4 << 10,
          8);

  private final Threads threads;
  private final LocalNetwork network = new LocalNetwork();
  private final List<Kernel> kernels = new ArrayList<>();
  private final List<MemberRun> runs = new ArrayList<>();

  private Members(
      Threads threads, int count, ConsensusFixture engine, Consumer<Kernel> beforeStart) {
    this.threads = threads;
    MemberHost host =
        new MemberHost() {
          @Override
          public KernelOptions kernelOptions(MemberIdentity self, List<Member> joined) {
            return Members.kernelOptions(self.clusterId(), self.memberId());
          }

          @Override
          public void opened(Kernel kernel) {
            kernels.add(kernel);
            beforeStart.accept(kernel);
          }
        };
    List<CompletionStage<Void>> starts = new ArrayList<>();
    for (int number = 1; number <= count; number++) {
      runs.add(
          builder(engine, new SplitMixRng(number))
              .settings(LocalMember.settings(number, count, LOG))
              .host(host)
              .build()
              .member());
      starts.add(LocalMember.start(runs.getLast(), threads));
    }
    starts.forEach(threads::await);
  }

  public static Members onRaft(Threads threads, int count) {
    return onRaft(threads, count, threads, _ -> {});
  }

  static Members onRaft(
      Threads threads, int count, TimeSource raftTime, Consumer<Kernel> beforeStart) {
    return new Members(
        threads,
        count,
        (options, around) ->
            new RaftConsensus(
                options,
                SIZES,
                around.disk(),
                threads,
                raftTime,
                around.rng(),
                around.events(),
                around.exit(),
                around.network()),
        beforeStart);
  }

  static Members onPostgres(Threads threads, int count) {
    Lane database = threads.lane("database");
    SharedSurroundings shared =
        new SharedSurroundings() {
          @Override
          public void after(long delayNanos, Runnable task) {
            database.execute(task);
          }

          @Override
          public Rng newRng() {
            return new SplitMixRng(0);
          }

          @Override
          public boolean reaches(long member) {
            return true;
          }

          @Override
          public boolean hasFaults() {
            return false;
          }
        };
    return new Members(threads, count, new SimulatedPostgres().forCluster(shared), _ -> {});
  }

  private MemberComponent.Builder builder(ConsensusFixture engine, Rng rng) {
    MemoryDisk disk = new MemoryDisk();
    LocalNetwork.Endpoint endpoint = network.endpoint(threads);
    var around =
        new Surroundings(
            disk, threads, threads, rng.split("consensus"), Threads.LOG, Threads.EXIT, endpoint);
    var environment =
        new Kernel.Environment(
            threads,
            threads,
            rng,
            Threads.LOG,
            Probe.NONE,
            RequestTracer.OFF,
            KernelOptions.Warnings.NONE,
            threads,
            _ -> 1 << 20);
    MemberPlugins plugins = new MemberPlugins(List.of(threads, Threads.LOG));
    return LocalMember.builder(
            environment,
            disk,
            new RestartableEngines(disk),
            options -> engine.member(options, around),
            plugins)
        .network(endpoint);
  }

  /** Records leave memory after a few writes, so that reads and watchers reach the engine. */
  private static KernelOptions kernelOptions(long cluster, long id) {
    KernelOptions usual = KernelOptions.defaults(cluster, id);
    return new KernelOptions(
        cluster,
        id,
        usual.maxRequestBytes(),
        usual.maxTxnOps(),
        0,
        usual.electionMillis(),
        usual.requestTimeoutMillis(),
        true,
        usual.watch(),
        usual.cluster(),
        usual.retention(),
        new KernelOptions.Memory(1 << 10, 4 << 10),
        new KernelOptions.Flush(3, 1 << 10, 100, 8 << 10, 2 << 10));
  }

  public Kernel leader() {
    return find(true);
  }

  Kernel follower() {
    return find(false);
  }

  private Kernel find(boolean leads) {
    return kernels.stream()
        .filter(each -> each.memberStatus().leadership().self() == leads)
        .findFirst()
        .orElseThrow();
  }

  long idOf(Kernel member) {
    return member.memberStatus().memberId();
  }

  void isolate(Kernel member) {
    network.separate(Set.of(idOf(member)));
  }

  void heal() {
    network.separate(Set.of());
  }

  /** Stops the members in the server's order. This fails if a reader has leaked a view. */
  public void stop() {
    // A leader waits for a timeout if its successor has stopped.
    threads.await(
        CompletableFuture.runAsync(
            () -> runs.forEach(MemberRun::stop), threads.lane("stop")::execute));
    threads.stop();
    runs.forEach(MemberRun::close);
  }
}
