// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.standard;

import dagger.Component;
import io.cairn.apigrpc.GrpcJavaTransportModule;
import io.cairn.apigrpc.GrpcTransportModule;
import io.cairn.apihttp.HttpApiModule;
import io.cairn.archives3.S3ArchiveModule;
import io.cairn.authrbac.RbacModule;
import io.cairn.backendlmdb.LmdbBackendModule;
import io.cairn.backendmemory.MemoryBackendModule;
import io.cairn.backendrocksdb.RocksDbBackendModule;
import io.cairn.backendsqlite.SqliteBackendModule;
import io.cairn.consensuspostgres.PostgresConsensusModule;
import io.cairn.consensusraft.runtime.RaftConsensusModule;
import io.cairn.distribution.Distribution;
import io.cairn.distribution.DropInModule;
import io.cairn.interceptorratelimit.RateLimitModule;
import io.cairn.networkgrpc.GrpcPeerNetworkModule;
import io.cairn.spi.plugin.Plugin;
import io.cairn.tls.TlsModule;
import java.util.Set;

/** The plugins of the default build. */
public final class StandardDistribution implements Distribution {
  @Component(
      modules = {
        DropInModule.class,
        GrpcJavaTransportModule.class,
        GrpcPeerNetworkModule.class,
        GrpcTransportModule.class,
        HttpApiModule.class,
        LmdbBackendModule.class,
        MemoryBackendModule.class,
        PostgresConsensusModule.class,
        RaftConsensusModule.class,
        RateLimitModule.class,
        RbacModule.class,
        RocksDbBackendModule.class,
        S3ArchiveModule.class,
        SqliteBackendModule.class,
        TlsModule.class
      })
  interface Parts extends Distribution {}

  @Override
  public Set<Plugin> plugins() {
    return DaggerStandardDistribution_Parts.create().plugins();
  }
}
