// SPDX-License-Identifier: Apache-2.0
/**
 * Locks and elections, as etcd's servers offer them on top of keys, leases and watches. These are
 * helpers for transports and clients; a plugin implements nothing here.
 *
 * <p>Contenders for a name own keys with that name as their prefix, each with a lease. The oldest
 * key wins; every other contender waits until the preceding key is deleted. The member keeps no
 * state for contenders. If a contender's connection or member fails, the contender retries with the
 * same lease and keeps its place.
 *
 * <p>A wait continues on the {@linkplain io.cairn.spi.store.Caller.Call#executor executor} of its
 * call. That executor must run one task at a time, and the call must end on that executor.
 *
 * <p>Start reading at {@link io.cairn.spi.coordination.Locks}.
 */
@NullMarked
package io.cairn.spi.coordination;

import org.jspecify.annotations.NullMarked;
