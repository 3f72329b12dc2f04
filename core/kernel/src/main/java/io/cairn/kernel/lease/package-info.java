// SPDX-License-Identifier: Apache-2.0
/**
 * Leases: the replicated registry, and the leader's clock that expires them.
 *
 * <p>{@link io.cairn.kernel.lease.LeaseRegistry} is the same on every member: ids and TTLs. Only
 * the leader decides when a lease expires: {@link io.cairn.kernel.lease.LeaseClock} keeps the
 * deadlines, and {@link io.cairn.kernel.lease.LeaseExpiry} proposes to revoke expired leases.
 * Renewals are not logged; a new leader restarts the TTL of every lease.
 *
 * <p>Nothing here knows how keys are stored or deleted: the key index knows which keys are attached
 * to a lease, and applying a revoke deletes them. Start at {@code LeaseRegistry}, then {@code
 * LeaseClock}.
 */
@NullMarked
package io.cairn.kernel.lease;

import org.jspecify.annotations.NullMarked;
