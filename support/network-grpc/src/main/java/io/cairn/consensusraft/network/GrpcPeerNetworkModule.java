// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.network;

import dagger.Module;

/**
 * The former name of {@link io.cairn.networkgrpc.GrpcPeerNetworkModule}, kept for existing
 * distributions. New distributions list that module.
 *
 * <p>Not annotated as deprecated: a distribution whose compiler refuses warnings must still build.
 */
@Module(includes = io.cairn.networkgrpc.GrpcPeerNetworkModule.class)
public interface GrpcPeerNetworkModule {}
