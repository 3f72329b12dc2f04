// SPDX-License-Identifier: Apache-2.0
/**
 * The members of the cluster: their replicated registry, their ids, and the checks of membership
 * changes.
 *
 * <p>The registry accepts or refuses a change when the entry is applied. It uses only the entry and
 * its own state, so that every member decides in the same way. Whether a change is safe (enough
 * members started and connected) is checked before it is proposed, by the member that got the
 * request. This package knows neither the consensus protocol nor the network protocol. Start at
 * {@link io.cairn.kernel.cluster.MemberRegistry}, and for automatic joins at {@link
 * io.cairn.kernel.cluster.Joiner}.
 */
@NullMarked
package io.cairn.kernel.cluster;

import org.jspecify.annotations.NullMarked;
