// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.apigrpc.call.LoopQueue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A client that sends Netty's HTTP/2 frames to a connection. It uses virtual time and no socket.
 */
public final class EmbeddedClient implements AutoCloseable {
  private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
  private final EmbeddedChannel server = new EmbeddedChannel();
  private final EmbeddedChannel client = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
  private final ChannelHandlerContext context = client.pipeline().firstContext();
  private final DefaultHttp2FrameWriter writer = new DefaultHttp2FrameWriter();
  private final DefaultHttp2FrameReader reader = new DefaultHttp2FrameReader();

  private final LoopQueue queue = new LoopQueue(server.eventLoop());

  public EmbeddedClient(Function<Channel, ChannelHandler> handler) {
    server.freezeTime();
    server.config().setAllocator(allocator);
    server.pipeline().addLast(handler.apply(server));
    server.writeInbound(Http2CodecUtil.connectionPrefaceBuf());
    transmit(writer.writeSettings(context, new Http2Settings(), client.newPromise()));
  }

  public void headers(int stream, Http2Headers headers) {
    transmit(writer.writeHeaders(context, stream, headers, 0, false, client.newPromise()));
  }

  public void data(int stream, byte[] data, boolean isLast) {
    transmit(
        writer.writeData(
            context, stream, Unpooled.wrappedBuffer(data), 0, isLast, client.newPromise()));
  }

  public void cancel(int stream) {
    transmit(writer.writeRstStream(context, stream, Http2Error.CANCEL.code(), client.newPromise()));
  }

  public void passMillis(long millis) {
    server.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
    server.runPendingTasks();
  }

  /** The trailers and resets that the server has sent since the last call. */
  List<String> read() throws Http2Exception {
    List<String> lines = new ArrayList<>();
    Http2FrameAdapter listener =
        new Http2FrameAdapter() {
          @Override
          public void onHeadersRead(
              ChannelHandlerContext unused,
              int stream,
              Http2Headers headers,
              int padding,
              boolean isLast) {
            if (isLast) {
              StringBuilder line = new StringBuilder("TRAILERS " + stream);
              headers.forEach(field -> line.append(" " + field.getKey() + "=" + field.getValue()));
              lines.add(line.toString());
            }
          }

          @Override
          public void onRstStreamRead(ChannelHandlerContext unused, int stream, long code) {
            lines.add("RST_STREAM " + stream + " " + Http2Error.valueOf(code));
          }
        };
    server.runPendingTasks();
    for (ByteBuf sent = server.readOutbound(); sent != null; sent = server.readOutbound()) {
      reader.readFrame(context, sent, listener);
      sent.release();
    }
    return lines;
  }

  private void transmit(ChannelFuture written) {
    queue.bind(); // The calling thread acts as the event loop.
    client.flush();
    assertThat(written.isSuccess()).isTrue();
    for (ByteBuf sent = client.readOutbound(); sent != null; sent = client.readOutbound()) {
      server.writeInbound(sent);
    }
  }

  /** Disconnects; fails if the server keeps a buffer. */
  @Override
  public void close() {
    var _ = server.pipeline().firstContext().close();
    server.finishAndReleaseAll();
    assertThat(allocator.metric().usedDirectMemory()).as("bytes of unreleased buffers").isZero();
  }
}
