// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import dagger.Binds;
import dagger.BindsOptionalOf;
import dagger.Module;
import dagger.Provides;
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
import jakarta.inject.Singleton;
import java.util.Optional;

/** Adds the gRPC peer network to a distribution. */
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

  /** Provides the server's network, or creates one for a component without a server. */
  @Provides
  @Singleton
  static GrpcPeerNetwork grpc(
      Optional<PluginContext> server,
      Optional<PeerNetworkOptions> options,
      Scheduler scheduler,
      TimeSource time,
      Rng rng,
      EventLog log,
      ProcessExit exit,
      Optional<TlsProvider> tls) {
    if (server.isPresent()) {
      return (GrpcPeerNetwork) server.get().get(PeerNetwork.class);
    }
    PeerNetworkOptions bound =
        options.orElseThrow(
            () -> new IllegalStateException("the component binds no PeerNetworkOptions"));
    return new GrpcPeerNetwork(bound, scheduler, time, rng, log, exit, tls, Optional.empty());
  }

  /** Lets other modules inject the peer network. */
  @Binds
  PeerNetwork network(GrpcPeerNetwork network);
}
