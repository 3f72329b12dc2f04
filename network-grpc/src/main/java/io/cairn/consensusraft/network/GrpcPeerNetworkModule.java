// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.network;

import dagger.Module;

/**
 * The former name of {@link io.cairn.networkgrpc.GrpcPeerNetworkModule}, kept for existing
 * distributions. New distributions should use the new name.
 *
 * <p>This type is not marked as deprecated, because distributions that treat warnings as errors
 * must still build.
 */
@Module(includes = io.cairn.networkgrpc.GrpcPeerNetworkModule.class)
public interface GrpcPeerNetworkModule {}
