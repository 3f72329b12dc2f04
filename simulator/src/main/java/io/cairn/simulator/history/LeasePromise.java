// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.history;

/**
 * A response that promises that a lease exists.
 *
 * @param lease the lease
 * @param calledNanos the time of the grant or keep-alive request, in true time
 * @param returnedNanos the time of the response
 * @param ttlSeconds the promised duration
 * @param grant true for a grant, false for a keep-alive
 */
public record LeasePromise(
    long lease, long calledNanos, long returnedNanos, long ttlSeconds, boolean grant) {}
