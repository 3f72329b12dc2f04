// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.history;

/**
 * A response to a grant or keep-alive. It guarantees that the lease will exist for some time.
 *
 * @param lease the lease
 * @param calledNanos when the request was sent, in true time rather than by a member's clock
 * @param returnedNanos the time of the response
 * @param ttlSeconds the promised duration
 * @param grant true for a grant, false for a keep-alive
 */
public record LeasePromise(
    long lease, long calledNanos, long returnedNanos, long ttlSeconds, boolean grant) {}
