// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.memory.MemoryCharge;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes the frames of a connection in sequence. All responses written in one iteration of the
 * event loop share one buffer and one system call.
 *
 * <p><b>Bound.</b> Data is written only while {@link #hasRoom}. All other frames are responses to
 * frames from the peer. To keep these responses from piling up, the connection stops reading while
 * more than {@link #UNSENT_BYTES_MAX} bytes are unsent. All buffers are charged to the connection.
 */
@OnLane("event loop of the connection")
final class FrameWriter {
  static final int DATA_BYTES_MAX = 128 << 10;
  static final int UNSENT_BYTES_MAX = 512 << 10;
  private static final int BUFFER_BYTES_MIN = 2 << 10;
  private static final int BUFFER_BYTES_MAX = 64 << 10;

  /**
   * The HPACK instruction that sets the size of the peer's dynamic table to zero (RFC 7541, 6.3).
   */
  private static final int EMPTY_TABLE = 0x20;

  private final ChannelHandlerContext context;
  private final MemoryCharge charge;
  private final Runnable flushSoon;

  /** The buffer that is being filled. An idle connection has none. */
  private @Nullable Chunk current;

  /** The number of written bytes that the operating system has not accepted yet. */
  private int unsentBytes;

  private boolean isReadingPaused;
  private boolean owesTableSize;
  private long contentFrames;

  /**
   * Creates a writer that calls {@code flushSoon} when there are frames to flush, or when data can
   * be written again.
   */
  FrameWriter(ChannelHandlerContext context, MemoryCharge charge, Runnable flushSoon) {
    this.charge = charge;
    this.context = context;
    this.flushSoon = flushSoon;
  }

  /** Whether another DATA frame may be written. */
  boolean hasRoom() {
    return unsentBytes < DATA_BYTES_MAX;
  }

  /** The number of HEADERS and DATA frames written. */
  long contentFrames() {
    return contentFrames;
  }

  /**
   * Called when the peer has limited its header table. The next header block must acknowledge the
   * change (RFC 7541, 4.2).
   */
  void tableSizeChanged() {
    owesTableSize = true;
  }

  void headers(int stream, HeaderBlock block, boolean isLast) {
    int flags = Frames.END_HEADERS | (isLast ? Frames.END_STREAM : 0);
    ByteBuf out =
        frame(Frames.HEADERS, flags, stream, block.bytes.length + (owesTableSize ? 1 : 0));
    if (owesTableSize) {
      owesTableSize = false;
      out.writeByte(EMPTY_TABLE);
    }
    out.writeBytes(block.bytes);
    contentFrames++;
  }

  /**
   * Begins a DATA frame. The caller appends exactly {@code length} bytes to the returned buffer.
   */
  ByteBuf data(int stream, int length) {
    contentFrames++;
    return frame(Frames.DATA, 0, stream, length);
  }

  /** Writes an empty DATA frame that ends a request or a response. */
  void end(int stream) {
    var _ = frame(Frames.DATA, Frames.END_STREAM, stream, 0);
  }

  /** Writes the connection preface. */
  void preface(Http2Options options, boolean isClient) {
    if (isClient) {
      reserve(Frames.PREFACE.length()).writeBytes(Frames.PREFACE.getBytes(ISO_8859_1));
    }
    ByteBuf settings =
        frame(Frames.SETTINGS, 0, 0, (isClient ? 4 : 3) * Frames.SETTING_BYTES)
            .writeShort(Frames.MAX_CONCURRENT_STREAMS)
            .writeInt(options.streamsMax())
            .writeShort(Frames.INITIAL_WINDOW_SIZE)
            .writeInt(options.streamWindowBytes())
            .writeShort(Frames.MAX_HEADER_LIST_SIZE)
            .writeInt(HpackDecoder.LIST_BYTES_MAX);
    if (isClient) {
      settings.writeShort(Frames.ENABLE_PUSH).writeInt(0);
    }
  }

  void settingsAck() {
    var _ = frame(Frames.SETTINGS, Frames.ACK, 0, 0);
  }

  void ping(long payload, boolean isAck) {
    frame(Frames.PING, isAck ? Frames.ACK : 0, 0, Long.BYTES).writeLong(payload);
  }

  void windowUpdate(int stream, int increment) {
    frame(Frames.WINDOW_UPDATE, 0, stream, Integer.BYTES).writeInt(increment);
  }

  void reset(int stream, ErrorCode code) {
    frame(Frames.RST_STREAM, 0, stream, Integer.BYTES).writeInt(code.number);
  }

  void goAway(int lastStream, ErrorCode code, String text) {
    frame(Frames.GOAWAY, 0, 0, 2 * Integer.BYTES + text.length())
        .writeInt(lastStream)
        .writeInt(code.number)
        .writeBytes(text.getBytes(ISO_8859_1));
  }

  /** Calls {@code listener} when the latest frame has been sent, or has failed. */
  void whenSent(Http2Stream.WriteListener listener) {
    Objects.requireNonNull(current).listeners.add(listener);
  }

  /** Passes all frames to the network. */
  void flush() {
    passOn();
    context.flush();
    if (unsentBytes > UNSENT_BYTES_MAX) {
      pauseReading(true);
    }
  }

  private ByteBuf frame(int type, int flags, int stream, int length) {
    return reserve(Frames.HEADER_BYTES + length)
        .writeInt(length << Byte.SIZE | type)
        .writeByte(flags)
        .writeInt(stream);
  }

  private ByteBuf reserve(int size) {
    Chunk chunk = current;
    if (chunk == null || chunk.buffer.writableBytes() < size) {
      chunk = nextChunk(size);
    }
    unsentBytes += size;
    chunk.bytes += size;
    return chunk.buffer;
  }

  /**
   * Starts a new buffer. Between two flushes, each buffer is about twice as large as the previous
   * one, up to a limit.
   */
  private Chunk nextChunk(int frameBytes) {
    int before = current == null ? 0 : current.bytes;
    int capacity = Math.clamp(2L * (before + frameBytes), BUFFER_BYTES_MIN, BUFFER_BYTES_MAX);
    passOn();
    Chunk next = new Chunk(allocate(capacity));
    current = next;
    charge.add(next.capacity);
    flushSoon.run();
    return next;
  }

  private ByteBuf allocate(int capacity) {
    try {
      return context.alloc().directBuffer(capacity);
    } catch (OutOfMemoryError e) {
      // Fail the connection. Otherwise the peer would wait forever for the lost frame.
      context.executor().execute(() -> context.pipeline().fireExceptionCaught(e));
      throw e;
    }
  }

  private void passOn() {
    Chunk filled = current;
    if (filled != null) {
      current = null;
      ChannelFuture written = context.write(filled.buffer);
      if (written.isDone()) {
        // The write finished at once, which means that the connection is closed. Notify the
        // listeners in a separate task, because the caller may be in the middle of writing another
        // frame.
        context.executor().execute(() -> filled.operationComplete(written));
      } else {
        var _ = written.addListener(filled);
      }
    }
  }

  private void pauseReading(boolean isPaused) {
    if (isPaused != isReadingPaused) {
      isReadingPaused = isPaused;
      context.channel().config().setAutoRead(!isPaused);
    }
  }

  /** A buffer of whole frames. */
  private final class Chunk implements ChannelFutureListener {
    private final ByteBuf buffer;
    private final List<Http2Stream.WriteListener> listeners = new ArrayList<>();
    private final int capacity;
    private int bytes;

    Chunk(ByteBuf buffer) {
      this.capacity = buffer.capacity();
      this.buffer = buffer;
    }

    @Override
    public void operationComplete(ChannelFuture written) {
      boolean wasFull = !hasRoom();
      unsentBytes -= bytes;
      charge.add(-capacity);
      if (!written.isSuccess()) {
        var _ = context.close(); // Frames were lost, so no more may be sent.
      } else if (wasFull && hasRoom()) {
        pauseReading(false);
        flushSoon.run();
      }
      for (int i = 0; i < listeners.size(); i++) {
        listeners.get(i).written(written.isSuccess());
      }
    }
  }
}
