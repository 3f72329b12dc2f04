// SPDX-License-Identifier: Apache-2.0
/**
 * Requests between the kernels of two members. This package forwards requests that only the leader
 * can serve, and waits for a leader if there is none.
 *
 * <p>The package defines the messages about leases and members, but has no access to the leases or
 * the member registry. It does not know how messages are transported. Changes of replicated state
 * go through the log, not through this package. Start at {@link
 * io.cairn.kernel.peer.LeaderForwarder}.
 */
@NullMarked
package io.cairn.kernel.peer;

import org.jspecify.annotations.NullMarked;
