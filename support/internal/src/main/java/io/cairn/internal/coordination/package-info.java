// SPDX-License-Identifier: Apache-2.0
/**
 * Locks and elections, built on keys, leases and watches as in etcd's server. Transports serve
 * them.
 *
 * <p>Each contender owns a leased key, which is prefixed with the name of the lock or election. The
 * oldest key wins; every other contender waits until the preceding key is deleted. The member keeps
 * no state for contenders. If a contender's connection or member fails, the contender retries with
 * the same lease and keeps its place. A call that fails withdraws its key.
 *
 * <p>A waiting contender resumes on the {@linkplain io.cairn.spi.store.Caller.Call#executor
 * executor} of its call. That executor must run one task at a time, and the call must end on that
 * executor.
 *
 * <p>Start reading at {@link io.cairn.internal.coordination.Locks}.
 */
@NullMarked
package io.cairn.internal.coordination;

import org.jspecify.annotations.NullMarked;
