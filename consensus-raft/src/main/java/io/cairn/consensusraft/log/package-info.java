// SPDX-License-Identifier: Apache-2.0
/**
 * Writes, applies and compacts log entries on behalf of the Raft core, and opens the log at
 * startup.
 *
 * <p>The log's files are managed by {@code io.cairn.consensusraft.wal}. Start reading at {@link
 * io.cairn.consensusraft.log.LogPipeline}.
 */
@NullMarked
package io.cairn.consensusraft.log;

import org.jspecify.annotations.NullMarked;
