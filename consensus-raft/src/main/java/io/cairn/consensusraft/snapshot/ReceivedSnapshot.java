// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.snapshot;

import io.cairn.consensusraft.core.SnapshotPoint;
import io.cairn.spi.consensus.SnapshotSink;

/**
 * A snapshot that has arrived completely and was checked.
 *
 * @param transfer the ID of the transfer
 * @param from the sender's member ID
 * @param incarnation the incarnation of the sender's directory
 * @param term the term in which the sender is the leader
 * @param point the log position at which the snapshot was taken
 * @param sink installs the snapshot
 */
public record ReceivedSnapshot(
    long transfer,
    long from,
    long incarnation,
    long term,
    SnapshotPoint point,
    SnapshotSink sink) {}
