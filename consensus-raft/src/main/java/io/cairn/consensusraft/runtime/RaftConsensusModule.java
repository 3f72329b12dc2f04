// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import dagger.BindsOptionalOf;
import dagger.Module;
import dagger.Provides;
import dagger.multibindings.IntoSet;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import java.util.Optional;

/** Adds the Raft consensus plugin to a distribution. */
@Module
public interface RaftConsensusModule {
  /** Provides the Raft plugin. */
  @Provides
  @IntoSet
  static Plugin plugin() {
    return new RaftPlugin();
  }

  /** Present in a component that builds a server. */
  @BindsOptionalOf
  PluginContext server();

  /** Optional, because a server may get its network from a plugin that has no module. */
  @BindsOptionalOf
  PeerNetwork network();

  /** Provides the server's consensus engine, or creates one for a component without a server. */
  @Provides
  @Singleton
  static Consensus consensus(
      Optional<PluginContext> server,
      Provider<ConsensusOptions> options,
      Disk disk,
      Scheduler scheduler,
      TimeSource time,
      Rng rng,
      EventLog log,
      ProcessExit exit,
      Optional<PeerNetwork> network) {
    if (server.isPresent()) {
      return server.get().get(Consensus.class);
    }
    PeerNetwork peers =
        network.orElseThrow(() -> new IllegalStateException("the component binds no PeerNetwork"));
    return new RaftConsensus(options.get(), disk, scheduler, time, rng, log, exit, peers);
  }
}
