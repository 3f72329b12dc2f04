// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import dagger.BindsInstance;
import dagger.Component;
import io.cairn.apigrpc.GrpcTransportModule;
import io.cairn.authrbac.RbacModule;
import io.cairn.consensusraft.runtime.RaftConsensusModule;
import io.cairn.distribution.config.ServerConfig;
import io.cairn.networkgrpc.GrpcPeerNetworkModule;
import io.cairn.spi.environment.EventLog;
import io.cairn.tls.TlsModule;
import jakarta.inject.Singleton;

/** The modules of this distribution. */
@Singleton
@Component(
    modules = {
      DropInModule.class,
      EnvironmentModule.class,
      GrpcPeerNetworkModule.class,
      GrpcTransportModule.class,
      HttpModule.class,
      RaftConsensusModule.class,
      RbacModule.class,
      StorageModule.class,
      TlsModule.class
    })
interface ServerComponent {
  /** The server, not started. */
  Server server();

  /** Creates the component for a configuration. */
  @Component.Factory
  interface Factory {
    /** Creates the component, which logs to {@code log}. */
    ServerComponent create(@BindsInstance ServerConfig config, @BindsInstance EventLog log);
  }
}
