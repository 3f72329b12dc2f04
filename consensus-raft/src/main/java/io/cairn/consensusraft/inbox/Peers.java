// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.inbox;

import io.cairn.consensusraft.wire.FrameCodec;
import io.cairn.consensusraft.wire.PeerMessage;
import io.cairn.internal.Scale;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.network.PeerNetwork.Channel;
import java.util.ArrayList;
import java.util.List;

/**
 * Sends messages to other members on the consensus channel. All messages that one step of the Raft
 * core sends to the same member share a frame.
 */
@OnLane("raft")
public final class Peers {
  // A frame is sent once it reaches this size. The threshold keeps frames below 1 MiB, unless the
  // last message carries a very large entry. In a heap with 2 MiB regions, an array above 1 MiB
  // would occupy a whole region, on both the sender and the receiver.
  private static final int FRAME_BYTES = 256 << 10;

  private final PeerNetwork network;
  private final FrameCodec.Sender self;

  /** The frames that are being written, one per receiver. */
  private final List<Open> open = new ArrayList<>();

  private boolean isMuted;

  private record Open(long to, FrameCodec.Writer writer) {}

  public Peers(PeerNetwork network, FrameCodec.Sender self) {
    this.network = network;
    this.self = self;
  }

  /** Adds a message to the frame that the next {@link #flush} sends. Delivery is not guaranteed. */
  public void send(long to, PeerMessage message) {
    if (isMuted) {
      return;
    }
    FrameCodec.Writer writer = writerTo(to);
    writer.add(message);
    if (writer.size() >= Scale.bytes(FRAME_BYTES)) {
      open.removeIf(frame -> frame.writer == writer);
      network.send(to, Channel.CONSENSUS, writer.finish());
    }
  }

  /** Discards the unsent frames and all future messages. */
  public void mute() {
    isMuted = true;
    open.clear();
  }

  /** Sends all buffered frames. */
  public void flush() {
    if (open.isEmpty()) {
      return;
    }
    for (Open frame : open) {
      network.send(frame.to, Channel.CONSENSUS, frame.writer.finish());
    }
    open.clear();
  }

  private FrameCodec.Writer writerTo(long to) {
    for (Open frame : open) {
      if (frame.to == to) {
        return frame.writer;
      }
    }
    FrameCodec.Writer writer = new FrameCodec.Writer(self, to);
    open.add(new Open(to, writer));
    return writer;
  }

  /** Whether messages can be sent to {@code member} at the moment. */
  public boolean isConnected(long member) {
    return network.connectedNanos(member) != PeerNetwork.DISCONNECTED;
  }

  /** The age of the connection to {@code member}, or {@link PeerNetwork#DISCONNECTED}. */
  public long connectedNanos(long member) {
    return network.connectedNanos(member);
  }
}
