// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.snapshot;

import io.cairn.consensusraft.wire.SnapshotCodec;
import io.cairn.consensusraft.wire.SnapshotCodec.Frame;
import io.cairn.consensusraft.wire.SnapshotMessage;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.network.PeerNetwork.Channel;
import io.cairn.spi.store.Bytes;

/** Sends messages to other members, with this member as the sender. */
record SnapshotMessenger(long self, long incarnation, PeerNetwork network) {
  /** Sends a message that will not be retransmitted. */
  void send(long to, SnapshotMessage message) {
    send(to, encode(to, message));
  }

  /** Sends or resends a frame made by {@link #encode}. */
  void send(long to, Bytes frame) {
    network.send(to, Channel.SNAPSHOT, frame);
  }

  Bytes encode(long to, SnapshotMessage message) {
    return SnapshotCodec.encode(new Frame(self, to, incarnation, message));
  }

  boolean isConnected(long member) {
    return network.connectedNanos(member) != PeerNetwork.DISCONNECTED;
  }
}
