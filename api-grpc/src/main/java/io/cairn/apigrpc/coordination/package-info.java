// SPDX-License-Identifier: Apache-2.0
/**
 * Locks and elections, as etcd's servers offer them on top of keys, leases and watches.
 *
 * <p>Contenders for a name own keys below it, each with a lease. The oldest key wins; the others
 * wait until the key before their own is deleted. The member keeps no state for them: a contender
 * that loses its connection, or its member, asks again with the same lease and keeps its place.
 *
 * <p>Start reading at {@link io.cairn.apigrpc.coordination.Contenders}.
 */
@NullMarked
package io.cairn.apigrpc.coordination;

import org.jspecify.annotations.NullMarked;
