// SPDX-License-Identifier: Apache-2.0
package com.example.minimal;

import dagger.Component;
import io.cairn.apigrpc.GrpcTransportModule;
import io.cairn.backendlmdb.LmdbBackendModule;
import io.cairn.consensusraft.runtime.RaftConsensusModule;
import io.cairn.distribution.Distribution;
import io.cairn.networkgrpc.GrpcPeerNetworkModule;
import io.cairn.spi.plugin.Plugin;
import java.util.Set;

/**
 * A distribution with only four plugins: a storage backend, a consensus engine, a peer network and
 * a transport.
 */
public final class MinimalDistribution implements Distribution {
  @Component(
      modules = {
        GrpcPeerNetworkModule.class,
        GrpcTransportModule.class,
        LmdbBackendModule.class,
        RaftConsensusModule.class
      })
  interface Parts extends Distribution {}

  @Override
  public Set<Plugin> plugins() {
    return DaggerMinimalDistribution_Parts.create().plugins();
  }
}
