// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import io.cairn.consensusraft.log.LogOpening;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.consensus.ReplayableLogPlugin;
import io.cairn.spi.consensus.StateMachine;
import io.cairn.spi.consensus.StoppedMember;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import java.util.function.Supplier;

/** The Raft consensus plugin. It stores the log in the member's data directory. */
public final class RaftPlugin implements ReplayableLogPlugin {
  private final RaftSizes sizes;

  /** Creates the plugin with the size limits of a server. */
  public RaftPlugin() {
    this(RaftSizes.STANDARD);
  }

  /** Creates the plugin with other size limits, for tests and simulations. */
  public RaftPlugin(RaftSizes sizes) {
    this.sizes = sizes;
  }

  @Override
  public PluginDescriptor descriptor() {
    return PluginDescriptor.of(
        "raft",
        PluginDescriptor.Kind.CONSENSUS,
        PluginDescriptor.SPI_VERSION,
        "Raft: a majority of the members keeps the log");
  }

  @Override
  public boolean isPreferred() {
    return true;
  }

  @Override
  public RaftConsensus create(PluginContext context, ConsensusOptions options) {
    return new RaftConsensus(
        options,
        sizes,
        context.get(Disk.class),
        context.scheduler(),
        context.time(),
        context.get(Rng.class),
        context.log(),
        context.get(ProcessExit.class),
        context.get(PeerNetwork.class));
  }

  @Override
  public StoppedMember stoppedMember() {
    return new StoppedRaftMember();
  }

  @Override
  public void beginLog(PluginContext context, ConsensusOptions options, AppliedPoint point) {
    RaftConsensus.begin(options, point, context.get(Disk.class), new CallersLane(), context.log());
  }

  @Override
  public long truncatedIndex(PluginContext context, ConsensusOptions options) {
    return LogOpening.cutIndex(options, sizes.wal(), context.get(Disk.class));
  }

  @Override
  public void replayLog(
      PluginContext context,
      ConsensusOptions options,
      AppliedPoint applied,
      Supplier<StateMachine> machine) {
    OfflineReplay.run(context, options, sizes.wal(), new CallersLane(), applied, machine);
  }

  /** Runs tasks on the calling thread. */
  private record CallersLane() implements Lane {
    @Override
    public String name() {
      return "caller";
    }

    @Override
    public void execute(Runnable task) {
      task.run();
    }
  }
}
