// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal.coordination;

import io.cairn.spi.store.Caller;

/**
 * The call that deletes the key of a contender that has stopped waiting. It is never cancelled.
 *
 * <p>A key that remains would block the lock for all clients. So this call needs no permission,
 * interceptors do not see it (I6), and the store repeats it until it is applied. The contender was
 * allowed to put the key with a lease, whose expiry would delete it too.
 *
 * @param remoteAddress the address of the contender
 */
public record Withdrawal(String remoteAddress) implements Caller.Endless {}
