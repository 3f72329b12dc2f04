// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.migration;

import io.cairn.conformancetests.consensus.Surroundings;
import io.cairn.consensusraft.runtime.RaftPlugin;
import io.cairn.kernel.Kernel;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.member.ConsensusSource;
import io.cairn.member.InitialCluster;
import io.cairn.member.MemberSettings;
import io.cairn.member.Naming;
import io.cairn.member.StartResult;
import io.cairn.member.StorageSource;
import io.cairn.simulator.cluster.SimulatedDirectory;
import io.cairn.simulator.cluster.SimulatedServer;
import io.cairn.simulator.engines.Storage;
import io.cairn.simulator.environment.MemberLife;
import io.cairn.simulator.environment.NetworkEnd;
import io.cairn.simulator.environment.SimulatedNetwork;
import io.cairn.simulator.parts.Parts;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A member and its disk. */
final class Server implements SimulatedServer.Owner {
  private static final long COMPARISON_NANOS = 60_000_000_000L;

  private record Running(MemberLife life, NetworkEnd network, SimulatedServer server) {}

  final int number;

  private final World world;
  private final Map<String, List<String>> founders = new TreeMap<>();
  private final SimulatedDirectory volume;
  private @Nullable Running running;
  private @Nullable Kernel kernel;
  private boolean isServing;
  private String url;

  /** The member's {@code --initial-cluster} has the numbers from {@code first} to {@code last}. */
  Server(World world, int number, int first, int last) {
    this.world = world;
    this.number = number;
    url = "http://m" + number + ":2379";
    world.servers.add(this);
    IntStream.rangeClosed(first, last)
        .forEach(each -> founders.put("m" + each, List.of(SimulatedNetwork.urlOf(each))));
    volume = new SimulatedDirectory("m" + number, world.queue, Storage.model(), world.newRng());
  }

  String url() {
    return url;
  }

  /** Stops the member, so that it serves at another URL after its next start. */
  void moveTo(String next) {
    stop();
    url = next;
  }

  @Override
  public String clientUrl(String name) {
    return url;
  }

  boolean runs() {
    return running != null;
  }

  boolean isServing() {
    return isServing;
  }

  MemberLife life() {
    return Objects.requireNonNull(running).life();
  }

  Kernel kernel() {
    return Objects.requireNonNull(kernel);
  }

  /** Hands a request to the member. There may never be a response. */
  <T> CompletableFuture<T> call(Function<StoreService, CompletionStage<T>> request) {
    var response = new CompletableFuture<T>();
    if (isServing) {
      life().enter(() -> StoreFutures.relay(request.apply(kernel()), response));
    } else {
      response.completeExceptionally(new StoreException(new Reason.NoLeader()));
    }
    return response;
  }

  void start() {
    String name = "m" + number;
    String peerUrl = SimulatedNetwork.urlOf(number);
    var life = new MemberLife(world.queue, name, MemberLife.Machine.HEALTHY, world.newRng(), this);
    var options =
        new SimulatedServer.Options(
            new InitialCluster(name, founders, false, "token", List.of(peerUrl)),
            MemberSettings.Start.ORDINARY,
            new MemberSettings.Upkeep(false, false, true, 0),
            new KernelOptions.Comparisons(COMPARISON_NANOS, COMPARISON_NANOS),
            new KernelOptions.Retention.Everything(),
            Optional.empty());
    running =
        new Running(
            life,
            world.network.attach(number, peerUrl, life),
            new SimulatedServer(this, options, world.knobs, world.reached, world.newRng()));
    running
        .server()
        .start(life, volume.disk(), running.network(), Naming.LITERAL, Optional.empty());
  }

  /** Kills the process, or cuts the power. */
  void stop() {
    isServing = false;
    if (running != null) {
      running.life().kill();
      world.network.died(running.network(), true);
      var _ = volume.processDied(world.oneIn(2), world.dice);
      running.server().close();
      running = null;
    }
  }

  @Override
  public ConsensusSource consensus(Surroundings around) {
    return new ConsensusSource(
        options -> Parts.ofCairn().consensus().of(world.knobs).member(options, around),
        new RaftPlugin().stoppedMember(),
        Optional.empty());
  }

  @Override
  public StorageSource storage() {
    return new StorageSource(volume.backend(), true, volume::openEngine);
  }

  @Override
  public void opened(Kernel opened, boolean joins) {
    kernel = opened;
  }

  @Override
  public void reached(StartResult result) {
    isServing = result instanceof StartResult.Serving;
  }

  @Override
  public void ended(String what, Throwable cause) {
    world.require(false, url() + " has exited: " + what + ": " + cause);
  }

  @Override
  public void ran() {}

  @Override
  public void logged(String message, EventLog.Field... fields) {}
}
