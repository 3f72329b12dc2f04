// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

/**
 * The identity of this member, from its data directory.
 *
 * @param clusterId the cluster it belongs to
 * @param memberId its own id
 * @param incarnation the random id of its data directory
 * @param boot the number of starts on that directory
 */
public record PeerIdentity(long clusterId, long memberId, long incarnation, long boot) {}
