// SPDX-License-Identifier: Apache-2.0
/**
 * Runs complete members on one thread. Each member is the production kernel in a simulated
 * environment, with the consensus and storage engines from {@code Parts}. An observer checks all
 * members.
 *
 * <p>Start reading at {@link io.cairn.simulator.cluster.SimulatedCluster}; {@code
 * ClusterInvariants} defines what must always hold. Clients and faults are not part of this
 * package.
 */
@NullMarked
package io.cairn.simulator.cluster;

import org.jspecify.annotations.NullMarked;
