// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import dagger.BindsOptionalOf;
import dagger.Lazy;
import dagger.Module;
import dagger.Provides;
import dagger.Reusable;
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
import java.util.Optional;

/**
 * Adds the Raft consensus plugin to a distribution.
 *
 * <p>The bindings other than {@link #plugin} serve the deprecated wiring. They need no scope and
 * their inputs are optional, because a component may bind nothing but a {@link PluginContext}.
 */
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

  @BindsOptionalOf
  ConsensusOptions options();

  @BindsOptionalOf
  Disk disk();

  @BindsOptionalOf
  Scheduler scheduler();

  @BindsOptionalOf
  TimeSource time();

  @BindsOptionalOf
  Rng rng();

  @BindsOptionalOf
  EventLog log();

  @BindsOptionalOf
  ProcessExit exit();

  @BindsOptionalOf
  PeerNetwork network();

  /** Provides the server's consensus engine, or creates one for a component without a server. */
  @Provides
  @Reusable
  static Consensus consensus(
      Optional<PluginContext> server,
      Optional<Lazy<ConsensusOptions>> options,
      Optional<Disk> disk,
      Optional<Scheduler> scheduler,
      Optional<TimeSource> time,
      Optional<Rng> rng,
      Optional<EventLog> log,
      Optional<ProcessExit> exit,
      Optional<PeerNetwork> network) {
    return server.isPresent()
        ? server.get().get(Consensus.class)
        : new RaftConsensus(
            require(options, "ConsensusOptions").get(),
            require(disk, "Disk"),
            require(scheduler, "Scheduler"),
            require(time, "TimeSource"),
            require(rng, "Rng"),
            require(log, "EventLog"),
            require(exit, "ProcessExit"),
            require(network, "PeerNetwork"));
  }

  private static <T> T require(Optional<T> bound, String type) {
    return bound.orElseThrow(() -> new IllegalStateException("the component binds no " + type));
  }
}
