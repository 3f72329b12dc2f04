// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.network;

import dagger.BindsOptionalOf;
import dagger.Module;
import io.cairn.apigrpc.HttpFrontend;
import io.cairn.spi.tracing.RequestTracer;

/**
 * The former name of {@link io.cairn.networkgrpc.GrpcPeerNetworkModule}, kept for existing
 * distributions. New distributions should use the new name.
 *
 * <p>This type is not marked as deprecated, because distributions that treat warnings as errors
 * must still build.
 */
@Module(includes = io.cairn.networkgrpc.GrpcPeerNetworkModule.class)
public interface GrpcPeerNetworkModule {
  /**
   * A program of release R1 that binds the gRPC transport itself lists this module, and declares
   * neither of the transport's later inputs.
   */
  @BindsOptionalOf
  HttpFrontend frontend();

  /** See {@link #frontend}. */
  @BindsOptionalOf
  RequestTracer tracer();
}
