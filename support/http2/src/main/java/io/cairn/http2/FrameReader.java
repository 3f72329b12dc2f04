// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2;

import static io.cairn.http2.ProtocolViolation.require;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.memory.MemoryCharge;
import io.cairn.spi.store.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.FastThreadLocal;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Splits the input of a connection into frames, and makes all checks that need no stream state.
 *
 * <p>Frames are parsed in an array that the event loop owns. Between reads a connection keeps only
 * an incomplete frame or header block. That data is stored off-heap and charged to the connection.
 */
@OnLane("event loop of the connection")
final class FrameReader {
  /**
   * Receives well-formed frames. An array passed to a callback is valid only until that callback
   * returns.
   */
  interface Listener {
    /** Called when a header block is complete; {@code fields} is null if the block is too large. */
    void headers(int stream, @Nullable List<HeaderField> fields, boolean isLast)
        throws ProtocolViolation;

    /**
     * Called when data has arrived. {@code frameBytes} is the size that counts for flow control,
     * including padding.
     */
    void data(int stream, Bytes data, int frameBytes, boolean isLast) throws ProtocolViolation;

    void reset(int stream) throws ProtocolViolation;

    void setting(int identifier, long value) throws ProtocolViolation;

    /** Called when all settings of a frame have been delivered. */
    void settingsEnded();

    void ping(long payload, boolean isAck) throws ProtocolViolation;

    void windowUpdate(int stream, int increment) throws ProtocolViolation;
  }

  private static final int PRIORITY_BYTES = 5;

  /**
   * The hard limit on the size of a header block. Exceeding it closes the whole connection, whereas
   * exceeding the normal header limit fails only one stream.
   */
  private static final int BLOCK_BYTES_MAX = 2 * HpackDecoder.LIST_BYTES_MAX;

  private static final FastThreadLocal<byte[]> SCRATCH =
      new FastThreadLocal<>() {
        @Override
        protected byte[] initialValue() {
          // The buffer must be large enough for an incomplete frame followed by the largest
          // possible read.
          return new byte[6 * Frames.PAYLOAD_BYTES_MAX];
        }
      };

  private final Listener listener;
  private final ByteBufAllocator allocator;
  private final MemoryCharge charge;
  private final HpackDecoder hpack = new HpackDecoder();
  private int prefaceBytes;
  private boolean hasSettings;
  private boolean isClosed;

  /** An incomplete frame. Parsing continues when this buffer is filled to its capacity. */
  private @Nullable ByteBuf partial;

  /** The fragments of a header block that CONTINUATION frames will complete. */
  private @Nullable ByteBuf block;

  private int blockStream;
  private boolean blockIsLast;

  FrameReader(
      Listener listener, ByteBufAllocator allocator, MemoryCharge charge, boolean isServer) {
    this.charge = charge;
    this.prefaceBytes = isServer ? 0 : Frames.PREFACE.length();
    this.listener = listener;
    this.allocator = allocator;
  }

  /** Consumes {@code input}. The caller still owns the buffer. */
  void read(ByteBuf input) throws ProtocolViolation {
    while (prefaceBytes < Frames.PREFACE.length() && input.isReadable()) {
      require(
          input.readByte() == Frames.PREFACE.charAt(prefaceBytes++),
          "the HTTP/2 preface is missing");
    }
    byte[] bytes = SCRATCH.get();
    while (input.isReadable() && !isClosed) {
      int kept = 0;
      ByteBuf begun = partial;
      if (begun != null) {
        if (input.readableBytes() < begun.writableBytes()) {
          begun.writeBytes(input);
          return;
        }
        kept = begun.readableBytes();
        partial = null;
        begun.readBytes(bytes, 0, kept).release();
      }
      int count = Math.min(input.readableBytes(), bytes.length - kept);
      input.readBytes(bytes, kept, count);
      frames(bytes, kept + count);
    }
    charge.set(capacityOf(partial) + capacityOf(block));
  }

  /** Stops delivering frames, and frees the incomplete frame and header block. */
  void close() {
    isClosed = true;
    ReferenceCountUtil.release(partial);
    ReferenceCountUtil.release(block);
    partial = null;
    block = null;
    charge.close();
  }

  private static long capacityOf(@Nullable ByteBuf buffer) {
    return buffer == null ? 0 : buffer.capacity();
  }

  private void frames(byte[] bytes, int end) throws ProtocolViolation {
    int at = 0;
    while (at < end && !isClosed) {
      int length = end - at < Frames.HEADER_BYTES ? 0 : intAt(bytes, at) >>> Byte.SIZE;
      requireSize(length <= Frames.PAYLOAD_BYTES_MAX);
      int size = Frames.HEADER_BYTES + length;
      if (end - at < size) {
        partial = allocator.directBuffer(size, size).writeBytes(bytes, at, end - at);
        return;
      }
      frame(bytes, at, at + size);
      at += size;
    }
  }

  private void frame(byte[] bytes, int at, int to) throws ProtocolViolation {
    int type = bytes[at + 3];
    int flags = bytes[at + 4];
    int stream = intAt(bytes, at + 5) & Integer.MAX_VALUE;
    int from = at + Frames.HEADER_BYTES;
    require(hasSettings || type == Frames.SETTINGS, "the first frame is not SETTINGS");
    require(block == null || type == Frames.CONTINUATION, "a frame interrupts a header block");
    switch (type) {
      case Frames.DATA ->
          listener.data(
              stream, content(bytes, from, to, flags, 0), to - from, has(flags, Frames.END_STREAM));
      case Frames.HEADERS -> {
        int skipped = has(flags, Frames.PRIORITIZED) ? PRIORITY_BYTES : 0;
        blockStream = stream;
        blockIsLast = has(flags, Frames.END_STREAM);
        fragment(content(bytes, from, to, flags, skipped), flags);
      }
      case Frames.CONTINUATION -> {
        require(block != null && stream == blockStream, "CONTINUATION without its HEADERS");
        fragment(Bytes.of(bytes, from, to - from), flags);
      }
      default -> control(type, flags, stream, ByteBuffer.wrap(bytes, from, to - from));
    }
  }

  /** Returns a frame's payload without the padding and without the first {@code skipped} bytes. */
  private static Bytes content(byte[] bytes, int from, int to, int flags, int skipped)
      throws ProtocolViolation {
    boolean isPadded = has(flags, Frames.PADDED);
    int begin = from + skipped + (isPadded ? 1 : 0);
    requireSize(begin <= to);
    int end = isPadded ? to - (bytes[from] & 0xff) : to;
    require(begin <= end, "the padding is longer than its frame");
    return Bytes.of(bytes, begin, end - begin);
  }

  private void fragment(Bytes fragment, int flags) throws ProtocolViolation {
    boolean isComplete = has(flags, Frames.END_HEADERS);
    Bytes whole = fragment;
    if (block != null || !isComplete) {
      ByteBuf begun = block != null ? block : allocator.directBuffer();
      block = begun;
      require(
          begun.readableBytes() + fragment.length() <= BLOCK_BYTES_MAX,
          "a header block has more than " + BLOCK_BYTES_MAX + " bytes");
      begun.writeBytes(fragment.array(), fragment.offset(), fragment.length());
      if (!isComplete) {
        return;
      }
      whole = Bytes.of(ByteBufUtil.getBytes(begun));
      block = null;
      begun.release();
    }
    int from = whole.offset();
    listener.headers(
        blockStream, hpack.decode(whole.array(), from, from + whole.length()), blockIsLast);
  }

  private void control(int type, int flags, int stream, ByteBuffer payload)
      throws ProtocolViolation {
    int length = payload.remaining();
    switch (type) {
      case Frames.WINDOW_UPDATE -> {
        requireSize(length == Integer.BYTES);
        listener.windowUpdate(stream, payload.getInt() & Integer.MAX_VALUE);
      }
      case Frames.RST_STREAM -> {
        requireSize(length == Integer.BYTES);
        listener.reset(stream);
      }
      case Frames.PING -> {
        require(stream == 0, "PING on a stream");
        requireSize(length == Long.BYTES);
        listener.ping(payload.getLong(), has(flags, Frames.ACK));
      }
      case Frames.SETTINGS -> {
        require(stream == 0, "SETTINGS on a stream");
        settings(flags, payload);
      }
      case Frames.PRIORITY -> {
        require(stream != 0, "PRIORITY without a stream");
        requireSize(length == PRIORITY_BYTES);
      }
      case Frames.GOAWAY -> {
        // Validate the frame, but otherwise ignore it. GOAWAY tells the receiver not to open more
        // streams, and this module would not open any more, either as client or as server.
        require(stream == 0, "GOAWAY on a stream");
        requireSize(length >= 2 * Integer.BYTES);
      }
      // Unknown frame types are ignored (RFC 9113, 5.5).
      default ->
          require(
              type != Frames.PUSH_PROMISE, "received PUSH_PROMISE, but server push is disabled");
    }
  }

  private void settings(int flags, ByteBuffer payload) throws ProtocolViolation {
    if (has(flags, Frames.ACK)) {
      requireSize(!payload.hasRemaining());
      return;
    }
    requireSize(payload.remaining() % Frames.SETTING_BYTES == 0);
    hasSettings = true;
    while (payload.hasRemaining()) {
      listener.setting(payload.getChar(), Integer.toUnsignedLong(payload.getInt()));
    }
    listener.settingsEnded();
  }

  private static boolean has(int flags, int flag) {
    return (flags & flag) != 0;
  }

  private static int intAt(byte[] bytes, int at) {
    return bytes[at] << 24
        | (bytes[at + 1] & 0xff) << 16
        | (bytes[at + 2] & 0xff) << 8
        | (bytes[at + 3] & 0xff);
  }

  private static void requireSize(boolean isValid) throws ProtocolViolation {
    if (!isValid) {
      throw new ProtocolViolation(ErrorCode.FRAME_SIZE_ERROR, "a frame has an invalid length");
    }
  }
}
