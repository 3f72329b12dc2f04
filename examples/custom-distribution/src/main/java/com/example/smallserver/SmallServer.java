// SPDX-License-Identifier: Apache-2.0
package com.example.smallserver;

import dagger.Component;
import io.cairn.apigrpc.GrpcTransportModule;
import io.cairn.backendlmdb.LmdbBackendModule;
import io.cairn.consensusraft.runtime.RaftConsensusModule;
import io.cairn.distribution.Distribution;
import io.cairn.networkgrpc.GrpcPeerNetworkModule;

/** The modules of this distribution. */
@Component(
    modules = {
      GrpcPeerNetworkModule.class,
      GrpcTransportModule.class,
      LmdbBackendModule.class,
      RaftConsensusModule.class
    })
public interface SmallServer extends Distribution {}
