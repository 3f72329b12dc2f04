// SPDX-License-Identifier: Apache-2.0
/**
 * Former names of types in {@code io.cairn.networkgrpc}.
 *
 * <p>Nothing may be added here. Start reading at {@link io.cairn.networkgrpc.GrpcPeerNetwork}.
 */
@NullMarked
package io.cairn.consensusraft.network;

import org.jspecify.annotations.NullMarked;
