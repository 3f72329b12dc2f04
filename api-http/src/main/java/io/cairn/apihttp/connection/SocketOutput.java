// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.connection;

import io.cairn.apigrpc.call.ResponseClient;
import io.cairn.http2.ConnectionMemory;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.memory.MemoryCharge;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOutboundInvoker;
import io.netty.channel.socket.DuplexChannel;

/**
 * Writes to the socket of an HTTP/1.1 connection, and charges the connection's memory account for
 * the unsent bytes.
 */
@OnLane("event loop of the connection")
final class SocketOutput implements ResponseClient {
  private final Channel channel;
  private final MemoryCharge unsent;
  private long takenBytes;

  SocketOutput(Channel channel) {
    this.channel = channel;
    this.unsent = ConnectionMemory.of(channel).newCharge();
  }

  /** Pauses or resumes reading. Does nothing once the input has been shut down. */
  static void read(Channel channel, boolean on) {
    if (!(channel instanceof DuplexChannel socket && socket.isInputShutdown())) {
      var _ = channel.config().setAutoRead(on);
    }
  }

  /** Pauses or resumes reading from this socket. */
  void read(boolean on) {
    read(channel, on);
  }

  /**
   * Writes {@code message} without flushing. {@code bytes} is the size of the message's content.
   */
  ChannelFuture write(ChannelOutboundInvoker target, Object message, int bytes) {
    unsent.add(bytes);
    return target
        .write(message)
        .addListener(written -> {
          unsent.add(-bytes);
          takenBytes += bytes;
          if (!written.isSuccess() && channel.isActive()) {
            channel.pipeline().fireExceptionCaught(written.cause());
          }
        });
  }

  @Override
  public long takenBytes() {
    return takenBytes;
  }

  @Override
  public void cutOff() {
    ConnectionMemory.cutOff(channel);
  }
}
