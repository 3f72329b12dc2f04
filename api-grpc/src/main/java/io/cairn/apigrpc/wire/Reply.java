// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.wire;

import io.cairn.http2.Http2Stream;
import io.cairn.internal.MessageWriter;
import io.cairn.spi.store.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Arrays;

/**
 * An encoded response message: a mix of framing bytes and slices of the store's memory. The slices
 * are copied only once, into the transport's buffer.
 *
 * <p>Slices are referenced, and only the framing goes to the writer's array.
 */
public final class Reply extends MessageWriter {

  /**
   * Slices up to this size are copied, which is cheaper than referencing them and writing them
   * separately.
   */
  private static final int COPY_MAX = 64;

  private static final Bytes[] NO_SLICES = {};
  private static final int[] NONE = {};

  /** The slices in write order, which is the reverse of their order in the message. */
  private Bytes[] slices = NO_SLICES;

  /**
   * The position of each slice, given as the number of framing bytes between the slice and the end
   * of the message. A reply is written backwards, so this number is known when the slice is added.
   */
  private int[] follows = NONE;

  private int sliceCount;
  private long sliceBytes;

  /** Creates an empty message with an initial capacity of {@code expectedFraming} framing bytes. */
  public Reply(int expectedFraming) {
    super(new byte[expectedFraming], expectedFraming);
  }

  private Reply(byte[] message) {
    super(message, 0);
  }

  /** Wraps a message that is already encoded. */
  public static Reply of(byte[] message) {
    return new Reply(message);
  }

  @Override
  public long size() {
    return super.size() + sliceBytes;
  }

  @Override
  public void raw(Bytes encoded) {
    if (encoded.length() <= COPY_MAX) {
      super.raw(encoded);
      return;
    }
    if (sliceCount == slices.length) {
      expectSlices(Math.max(4, sliceCount));
    }
    slices[sliceCount] = encoded;
    follows[sliceCount++] = array.length - head;
    sliceBytes += encoded.length();
  }

  /** Preallocates capacity for {@code count} more slices. */
  public void expectSlices(int count) {
    if (slices.length < sliceCount + count) {
      slices = Arrays.copyOf(slices, sliceCount + count);
      follows = Arrays.copyOf(follows, sliceCount + count);
    }
  }

  /** Copies the whole message to {@code target} without an intermediate buffer. */
  public void writeTo(ByteBuf target) {
    content().writeTo(target, Math.toIntExact(size()));
  }

  /** Returns the finished message, to be copied piece by piece. It keeps the slices in memory. */
  public Http2Stream.Content content() {
    return new Pieces();
  }

  /** Copies the whole message into a new array. */
  public byte[] toByteArray() {
    byte[] message = new byte[Math.toIntExact(size())];
    writeTo(Unpooled.wrappedBuffer(message).clear());
    return message;
  }

  private final class Pieces implements Http2Stream.Content {
    private int left = Math.toIntExact(size());
    private int ownAt = head;
    private int slice = sliceCount - 1;
    private int sliceAt;

    @Override
    public int left() {
      return left;
    }

    @Override
    public void writeTo(ByteBuf target, int bytes) {
      left -= bytes;
      for (int rest = bytes; rest > 0; ) {
        int framing = array.length - (slice < 0 ? 0 : follows[slice]) - ownAt;
        rest -=
            framing > 0 ? writeFraming(target, Math.min(framing, rest)) : writeSlice(target, rest);
      }
    }

    private int writeFraming(ByteBuf target, int bytes) {
      target.writeBytes(array, ownAt, bytes);
      ownAt += bytes;
      return bytes;
    }

    private int writeSlice(ByteBuf target, int bytesMax) {
      Bytes current = slices[slice];
      int bytes = Math.min(current.length() - sliceAt, bytesMax);
      target.writeBytes(current.array(), current.offset() + sliceAt, bytes);
      sliceAt += bytes;
      if (sliceAt == current.length()) {
        slice--;
        sliceAt = 0;
      }
      return bytes;
    }
  }
}
