// SPDX-License-Identifier: Apache-2.0
/**
 * Queues the input of the raft lane, and sends messages to other members. The queue receives
 * proposals, reads, messages from other members, and results from other lanes.
 *
 * <p>Start reading at {@link io.cairn.consensusraft.inbox.Inbox}.
 */
@NullMarked
package io.cairn.consensusraft.inbox;

import org.jspecify.annotations.NullMarked;
