// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import dagger.BindsOptionalOf;
import dagger.Module;
import dagger.Provides;
import dagger.Reusable;
import dagger.multibindings.IntoSet;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.tls.TlsProvider;
import jakarta.inject.Provider;
import java.util.Optional;

/**
 * Adds the gRPC peer network to a distribution.
 *
 * <p>The bindings other than {@link #plugin} serve the deprecated wiring. They need no scope and
 * their inputs are optional, because a component may bind nothing but a {@link PluginContext}.
 */
@Module
public interface GrpcPeerNetworkModule {
  /** Adds the plugin to the distribution's set of plugins. */
  @Provides
  @IntoSet
  static Plugin plugin() {
    return new GrpcNetworkPlugin();
  }

  /** Present in a component that builds a server. */
  @BindsOptionalOf
  PluginContext server();

  /** The options for a component without a server. */
  @BindsOptionalOf
  PeerNetworkOptions options();

  /** Without this binding, a component without a server does not use TLS. */
  @BindsOptionalOf
  TlsProvider tls();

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

  /** Provides the server's network, or creates one for a component without a server. */
  @Provides
  @Reusable
  static GrpcPeerNetwork grpc(
      Optional<PluginContext> server,
      Optional<PeerNetworkOptions> options,
      Optional<Scheduler> scheduler,
      Optional<TimeSource> time,
      Optional<Rng> rng,
      Optional<EventLog> log,
      Optional<ProcessExit> exit,
      Optional<TlsProvider> tls) {
    if (server.isPresent()) {
      return (GrpcPeerNetwork) server.get().get(PeerNetwork.class);
    }
    return new GrpcPeerNetwork(
        require(options, "PeerNetworkOptions"),
        require(scheduler, "Scheduler"),
        require(time, "TimeSource"),
        require(rng, "Rng"),
        require(log, "EventLog"),
        require(exit, "ProcessExit"),
        tls,
        Optional.empty());
  }

  /** Lets other modules inject the peer network. */
  @Provides
  static PeerNetwork network(Optional<PluginContext> server, Provider<GrpcPeerNetwork> own) {
    return server.isPresent() ? server.get().get(PeerNetwork.class) : own.get();
  }

  private static <T> T require(Optional<T> bound, String type) {
    return bound.orElseThrow(() -> new IllegalStateException("the component binds no " + type));
  }
}
