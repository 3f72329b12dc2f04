// SPDX-License-Identifier: Apache-2.0
/**
 * Requests between the kernels of two members: those that only the leader can serve, and waiting
 * for a leader.
 *
 * <p>It knows neither leases nor the registry of members, only the messages about them, and it
 * never learns how messages are transported. Changes of replicated state go through the log, not
 * through this package. Start at {@link io.cairn.kernel.peer.LeaderForwarder}.
 */
@NullMarked
package io.cairn.kernel.peer;

import org.jspecify.annotations.NullMarked;
