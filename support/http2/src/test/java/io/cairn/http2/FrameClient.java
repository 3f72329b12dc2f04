// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A client that exchanges single frames in virtual time, without a socket. Closing the client fails
 * if the server has leaked a buffer.
 */
final class FrameClient implements AutoCloseable {
  static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII);

  /** A frame sent by the client or the server. */
  record Frame(int type, int flags, int stream, Bytes payload) {
    static Frame of(int type, int flags, int stream, int... words) {
      ByteBuffer payload = ByteBuffer.allocate(words.length * Integer.BYTES);
      payload.asIntBuffer().put(words);
      return new Frame(type, flags, stream, Bytes.of(payload.array()));
    }

    /** Returns a frame that opens a stream. {@code texts} alternates header names and values. */
    static Frame headers(int stream, String... texts) {
      List<HeaderField> fields = new ArrayList<>();
      for (int i = 0; i < texts.length; i += 2) {
        fields.add(new HeaderField(texts[i], texts[i + 1]));
      }
      return new Frame(
          Frames.HEADERS, Frames.END_HEADERS, stream, Bytes.of(HeaderBlock.of(fields).bytes));
    }

    /** Returns a DATA frame of a request. */
    static Frame data(int stream, byte[] data, boolean isLast) {
      return new Frame(Frames.DATA, isLast ? Frames.END_STREAM : 0, stream, Bytes.of(data));
    }

    static Frame setting(int identifier, int value) {
      ByteBuffer payload = ByteBuffer.allocate(6).putShort((short) identifier).putInt(value);
      return new Frame(Frames.SETTINGS, 0, 0, Bytes.of(payload.array()));
    }

    int word(int index) {
      return ByteBuffer.wrap(payload.toByteArray()).getInt(index * Integer.BYTES);
    }

    byte[] encoded() {
      return ByteBuffer.allocate(Frames.HEADER_BYTES + payload.length())
          .putInt(payload.length() << 8 | type)
          .put((byte) flags)
          .putInt(stream)
          .put(payload.toByteArray())
          .array();
    }
  }

  private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
  private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(true, true);
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private boolean isSocketFull;

  /** Connects to the handler that {@code server} makes. */
  FrameClient(Function<Channel, ChannelHandler> server) {
    channel.freezeTime();
    channel.config().setAllocator(allocator);
    ChannelHandler socket =
        new ChannelOutboundHandlerAdapter() {
          @Override
          public void flush(ChannelHandlerContext context) {
            if (!isSocketFull) {
              context.flush();
            }
          }
        };
    channel.pipeline().addLast(socket, server.apply(channel));
  }

  /** Exchanges the prefaces. */
  void greet() {
    sendBytes(PREFACE);
    send(Frame.of(Frames.SETTINGS, 0, 0));
    assertThat(read()).containsExactly("SETTINGS", "WINDOW_UPDATE 0 4128769", "SETTINGS ack");
  }

  /** Sends the frames so that the server receives each in a separate read. */
  void send(Frame... frames) {
    for (Frame frame : frames) {
      sendBytes(frame.encoded());
    }
  }

  /** Advances virtual time. */
  void passMillis(long millis) {
    channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
    channel.runPendingTasks();
  }

  /** Returns the frames that the server has sent since the last call, one line per frame. */
  List<String> read() {
    return frames().stream().map(this::describe).toList();
  }

  void sendBytes(byte[] bytes) {
    if (channel.isOpen()) {
      channel.writeInbound(allocator.directBuffer().writeBytes(bytes));
    }
  }

  List<Frame> frames() {
    channel.runPendingTasks();
    List<Frame> frames = new ArrayList<>();
    for (ByteBuf sent = channel.readOutbound(); sent != null; sent = channel.readOutbound()) {
      while (sent.isReadable()) {
        byte[] payload = new byte[sent.readUnsignedMedium()];
        int type = sent.readByte();
        int flags = sent.readByte();
        int stream = sent.readInt();
        sent.readBytes(payload);
        frames.add(new Frame(type, flags, stream, Bytes.of(payload)));
      }
      sent.release();
    }
    return frames;
  }

  /** Simulates a full socket buffer, which accepts no writes from the server. */
  void socketFull(boolean isFull) {
    isSocketFull = isFull;
    channel.flush();
  }

  EmbeddedChannel channel() {
    return channel;
  }

  private String describe(Frame frame) {
    boolean isFlagged = (frame.flags & 1) != 0;
    Bytes payload = frame.payload;
    return switch (frame.type) {
      case Frames.DATA -> "DATA " + frame.stream + " " + payload.length();
      case Frames.HEADERS -> (isFlagged ? "TRAILERS " : "HEADERS ") + frame.stream + fields(frame);
      case Frames.RST_STREAM ->
          "RST_STREAM " + frame.stream + " " + Http2Error.valueOf(frame.word(0));
      case Frames.SETTINGS -> isFlagged ? "SETTINGS ack" : "SETTINGS";
      case Frames.PING -> isFlagged ? "PING ack" : "PING";
      case Frames.WINDOW_UPDATE -> "WINDOW_UPDATE " + frame.stream + " " + frame.word(0);
      case Frames.GOAWAY ->
          "GOAWAY %d %s %s"
              .formatted(
                  frame.word(0),
                  Http2Error.valueOf(frame.word(1)),
                  payload.slice(8, payload.length()).toUtf8())
              .strip();
      default -> throw new AssertionError("a server does not send " + frame);
    };
  }

  private String fields(Frame frame) {
    StringBuilder text = new StringBuilder();
    try {
      decoder
          .decodeHeaders(frame.stream, Unpooled.wrappedBuffer(frame.payload.toByteArray()))
          .forEach(field -> text.append(" " + field.getKey() + "=" + field.getValue()));
    } catch (Http2Exception e) {
      throw new AssertionError("the server sent malformed headers", e);
    }
    return text.toString();
  }

  @Override
  public void close() {
    if (channel.isOpen()) {
      var _ = channel.pipeline().firstContext().close();
    }
    var _ = frames();
    channel.checkException();
    assertThat(allocator.metric().usedDirectMemory()).as("bytes of unreleased buffers").isZero();
  }
}
