// SPDX-License-Identifier: Apache-2.0
/**
 * Transfers snapshots between members, part by part, on a dedicated lane and channel, so that
 * neither storage nor network can delay a heartbeat.
 *
 * <p>The leader first announces the transfer. The receiver reports how far an earlier transfer got.
 * The leader then sends the parts, with a few in flight at a time, followed by the index and term
 * of the state. The receiver checks the whole snapshot, hands it to the raft lane, and responds
 * when the snapshot is installed. Lost parts are sent again. If the peer stops responding, the
 * transfer is abandoned. Either side can restart a transfer, even under a different leader. The
 * transfer then resumes from the receiver's position. docs/internals/cluster-protocol.md has the
 * messages.
 *
 * <p>The package never interprets a part. It knows nothing of logs and terms, except that a
 * transfer from the leader of a later term replaces an earlier transfer. Start reading at {@link
 * io.cairn.consensusraft.snapshot.SnapshotTransfers}.
 */
@NullMarked
package io.cairn.consensusraft.snapshot;

import org.jspecify.annotations.NullMarked;
