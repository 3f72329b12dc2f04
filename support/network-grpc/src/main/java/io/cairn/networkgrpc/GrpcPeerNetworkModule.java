// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import dagger.Binds;
import dagger.BindsOptionalOf;
import dagger.Module;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.tls.TlsProvider;

/** Adds the gRPC peer network to a distribution, which must provide {@link PeerNetworkOptions}. */
@Module
public interface GrpcPeerNetworkModule {
  /** The only implementation. */
  @Binds
  PeerNetwork bind(GrpcPeerNetwork network);

  /** Without a provider in the distribution, members connect without TLS. */
  @BindsOptionalOf
  TlsProvider tls();

  /** Without this binding, the peer port rejects HTTP/1.1 clients. */
  @BindsOptionalOf
  PeerPages pages();
}
