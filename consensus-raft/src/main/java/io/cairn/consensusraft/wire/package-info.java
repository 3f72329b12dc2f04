// SPDX-License-Identifier: Apache-2.0
/**
 * Encodes the messages between members; docs/internals/cluster-protocol.md shows the layouts.
 *
 * <p>There are two encodings: {@link io.cairn.consensusraft.wire.FrameCodec} for the consensus
 * channel (messages of the core, forwarded proposals) and {@link
 * io.cairn.consensusraft.wire.SnapshotCodec} for the snapshot channel. Both carry a version, check
 * every length against the available bytes before using it, and report invalid input only with
 * {@link io.cairn.consensusraft.wire.MalformedException}.
 *
 * <p>The package knows neither the network nor the meaning of a message. Start reading at {@link
 * io.cairn.consensusraft.wire.PeerMessage}.
 */
@NullMarked
package io.cairn.consensusraft.wire;

import org.jspecify.annotations.NullMarked;
