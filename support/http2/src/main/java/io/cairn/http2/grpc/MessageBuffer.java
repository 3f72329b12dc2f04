// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2.grpc;

import io.cairn.http2.Http2Stream;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the data received on a stream. The buffer always starts at a message's length prefix.
 * Data stays off-heap until a message is read. The owner limits the buffer's size through the
 * flow-control window.
 */
@OnLane("event loop of the connection")
public final class MessageBuffer {
  /** The size of a message's prefix: a compression flag and a four-byte length. */
  public static final int PREFIX_BYTES = 5;

  private final ByteBufAllocator allocator;

  /** The buffered data, or null if the buffer is empty. */
  private @Nullable ByteBuf held;

  /** Creates an empty buffer, which holds no memory. */
  public MessageBuffer(ByteBufAllocator allocator) {
    this.allocator = allocator;
  }

  /**
   * Writes a message of {@code length} bytes. {@code content} must append these bytes to the buffer
   * that it is given.
   */
  public static void send(Http2Stream stream, int length, Consumer<ByteBuf> content) {
    int bytes = Math.addExact(PREFIX_BYTES, length);
    ByteBuf shared = stream.tryWrite(bytes);
    ByteBuf target = shared != null ? shared : stream.allocator().directBuffer(bytes);
    content.accept(target.writeByte(0).writeInt(length));
    if (shared == null) {
      stream.write(target, null);
    }
  }

  /**
   * A fast path that avoids buffering for most frames. If this buffer is empty and {@code data} is
   * exactly one uncompressed message, returns that message. Otherwise returns null.
   */
  public @Nullable Bytes bypass(Bytes data) {
    byte[] bytes = data.array();
    int from = data.offset() + PREFIX_BYTES;
    int length = data.length() - PREFIX_BYTES;
    if (held != null || length < 0) {
      return null;
    }
    long prefix = 0;
    for (int at = data.offset(); at < from; at++) {
      prefix = prefix << Byte.SIZE | (bytes[at] & 0xff);
    }
    return prefix == length ? Bytes.of(Arrays.copyOfRange(bytes, from, from + length)) : null;
  }

  /** Appends a copy of {@code data}. */
  public void add(Bytes data) {
    if (!data.isEmpty()) {
      held = held == null ? allocator.directBuffer(data.length()) : held.discardSomeReadBytes();
      if (held.writableBytes() < data.length()) {
        // Grow the buffer by hand, because Netty would double the capacity. The client is charged
        // for the whole capacity, including the unused part.
        int needed = held.writerIndex() + data.length();
        held.capacity(needed + needed / 4);
      }
      held.writeBytes(data.array(), data.offset(), data.length());
    }
  }

  /**
   * Whether the buffer holds no data. The methods that access the first message require a non-empty
   * buffer.
   */
  public boolean isEmpty() {
    return held == null;
  }

  /** Returns the number of buffered bytes. */
  public int size() {
    return held == null ? 0 : held.readableBytes();
  }

  /** Returns the number of bytes allocated for the buffer. */
  public int capacity() {
    return held == null ? 0 : held.capacity();
  }

  /** The format of the first message: 0 if it is plain, 1 if it is compressed. */
  public int format() {
    return held().getUnsignedByte(held().readerIndex());
  }

  /** The length of the first message; 0 while its prefix is incomplete. */
  public long length() {
    return size() < PREFIX_BYTES ? 0 : held().getUnsignedInt(held().readerIndex() + 1);
  }

  /**
   * Returns how many more bytes the first message needs. The result is only a lower bound while the
   * length prefix is incomplete.
   */
  public long missing() {
    return Math.max(0, PREFIX_BYTES + length() - size());
  }

  /** Allocates memory for the rest of the first message in one step. */
  public void reserve() {
    held().ensureWritable(Math.toIntExact(missing()));
  }

  /**
   * Returns the first message, which must be complete. The result is valid until this buffer
   * changes.
   */
  public ByteBuf content() {
    return held().slice(held().readerIndex() + PREFIX_BYTES, (int) length());
  }

  /** Copies the first message to the heap. The message must be complete. */
  public Bytes copy() {
    return Bytes.of(ByteBufUtil.getBytes(content()));
  }

  /** Removes the first message, which must be complete. */
  public void remove() {
    ByteBuf rest = held().skipBytes(PREFIX_BYTES + (int) length());
    // If little data remains, copy it to a new buffer so that the large buffer can be released.
    if (rest.readableBytes() <= rest.capacity() / 8) {
      held = rest.isReadable() ? rest.copy() : null;
      rest.release();
    }
  }

  /** Discards all buffered data and frees its memory. */
  public void clear() {
    if (held != null) {
      held.release();
      held = null;
    }
  }

  private ByteBuf held() {
    return Objects.requireNonNull(held);
  }
}
