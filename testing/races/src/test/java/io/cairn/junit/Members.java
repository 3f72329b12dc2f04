// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import io.cairn.apigrpc.GrpcSettings;
import io.cairn.authrbac.login.LoginOptions;
import io.cairn.conformancetests.consensus.ConsensusFixture;
import io.cairn.conformancetests.consensus.SharedSurroundings;
import io.cairn.conformancetests.consensus.Surroundings;
import io.cairn.consensusraft.log.LogCompactor;
import io.cairn.consensusraft.runtime.RaftConsensus;
import io.cairn.consensusraft.runtime.RaftSizes;
import io.cairn.consensusraft.wal.WalOptions;
import io.cairn.environment.SplitMixRng;
import io.cairn.kernel.Kernel;
import io.cairn.kernel.cluster.MemberChange;
import io.cairn.kernel.directory.EngineDirectories;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.races.Threads;
import io.cairn.simulator.postgres.SimulatedPostgres;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Probe;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.metrics.MetricRegistry;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.tracing.RequestTracer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Whole members on real lanes. Their disks, network, engines and database are in memory. */
public final class Members {
  private static final long CLUSTER = 7;

  /** A few writes fill a segment, and a member that misses a few needs a snapshot. */
  private static final RaftSizes SIZES =
      new RaftSizes(
          new WalOptions(RaftConsensus.DIRECTORY, 8 << 10, 1),
          new LogCompactor.Kept(2, 1, 1 << 20, 4 << 10),
          4 << 10,
          8);

  private static final LoginOptions LOGINS =
      new LoginOptions(
          new LoginOptions.TokenKind.Simple(),
          LoginOptions.DEFAULT.idleNanos(),
          LoginOptions.COST_MIN);

  private final Threads threads;
  private final LocalNetwork network = new LocalNetwork();
  private final List<Kernel> kernels = new ArrayList<>();

  private Members(Threads threads, int count, ConsensusFixture engine, Consumer<Kernel> beforeStart)
      throws IOException {
    this.threads = threads;
    List<ConfigurationChange> founders =
        IntStream.rangeClosed(1, count)
            .mapToObj(id ->
                MemberChange.ofInitialMember(id, "m" + id, List.of("http://m" + id + ":2380"))
                    .encode())
            .toList();
    List<CompletionStage<Void>> starts = new ArrayList<>();
    for (int id = 1; id <= count; id++) {
      LocalNetwork.Endpoint endpoint = network.endpoint(id, id, 1, threads);
      Kernel kernel =
          open(
              engine,
              new ConsensusOptions(
                  CLUSTER, id, id, 1, founders, 100, 1000, true, 7000, 1 << 20, 100, false, 0),
              endpoint);
      kernels.add(kernel);
      beforeStart.accept(kernel);
      starts.add(kernel.start());
      endpoint.open();
    }
    starts.forEach(threads::await);
  }

  public static Members onRaft(Threads threads, int count) throws IOException {
    return onRaft(threads, count, threads, _ -> {});
  }

  static Members onRaft(
      Threads threads, int count, TimeSource raftTime, Consumer<Kernel> beforeStart)
      throws IOException {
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

  static Members onPostgres(Threads threads, int count) throws IOException {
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

  private Kernel open(ConsensusFixture engine, ConsensusOptions options, PeerNetwork endpoint)
      throws IOException {
    long id = options.memberId();
    MemoryDisk disk = new MemoryDisk();
    Rng rng = new SplitMixRng(id);
    MemberIdentity identity = new MemberDirectory(disk, "m" + id).create("memory", CLUSTER, id, id);
    Consensus consensus =
        engine.member(
            options,
            new Surroundings(
                disk,
                threads,
                threads,
                rng.split("consensus"),
                Threads.LOG,
                Threads.EXIT,
                endpoint));
    EngineDirectories engines =
        new EngineDirectories(
            disk,
            new RestartableEngines(disk)::open,
            () -> consensus instanceof RaftConsensus raft ? raft.truncatedIndex() : 0);
    engines.keepIndexImage(identity);
    MemberComponent auth =
        DaggerMemberComponent.factory()
            .create(
                threads,
                threads,
                Threads.LOG,
                LOGINS,
                new GrpcSettings(1, 1 << 20, 1 << 20, 10_000),
                new MetricRegistry());
    return Kernel.open(
        kernelOptions(id),
        new Kernel.Parts(
            engines.open(), engines, consensus, endpoint, auth.access(), auth.authenticator()),
        new Kernel.Environment(
            threads,
            threads,
            rng,
            Threads.LOG,
            Probe.NONE,
            RequestTracer.OFF,
            KernelOptions.Warnings.NONE,
            threads,
            _ -> 1 << 20));
  }

  /** Records leave memory after a few writes, so that reads and watchers reach the engine. */
  private static KernelOptions kernelOptions(long id) {
    KernelOptions usual = KernelOptions.defaults(CLUSTER, id);
    return new KernelOptions(
        CLUSTER,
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
    return kernels.indexOf(member) + 1L;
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
            () -> kernels.forEach(Kernel::stop), threads.lane("stop")::execute));
    threads.stop();
    kernels.forEach(Kernel::close);
  }
}
