// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.spi.store.Bytes;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;

/**
 * The frames in one gRPC message.
 *
 * <p>A frame starts with a length prefix (four bytes, big endian). The prefix is followed by the
 * kind (one byte), the request id (eight bytes, in requests and responses only), and the payload.
 * When sending, each payload is copied once, into the transport's buffer. When receiving, the
 * payloads are slices of the one array that holds the message.
 */
final class FrameBatch {

  /**
   * The size limit for batching frames. A batch of this size is efficient, but still quick to send.
   */
  static final int BYTES_MAX = 256 * 1024;

  private FrameBatch() {}

  /** Decodes a batch. */
  static List<Frame> parse(Bytes bytes) throws MalformedInput {
    List<Frame> frames = new ArrayList<>();
    int at = 0;
    while (at < bytes.length()) {
      at = readFrame(bytes, at, frames);
    }
    return frames;
  }

  private static int readFrame(Bytes bytes, int at, List<Frame> frames) throws MalformedInput {
    int left = bytes.length() - at - Integer.BYTES;
    int length = left < 1 ? -1 : (int) number(bytes, at, Integer.BYTES);
    if (length < 1 || length > left) {
      throw new MalformedInput("a frame extends beyond its message");
    }
    int body = at + Integer.BYTES;
    int end = body + length;
    Frame.Kind kind = Frame.Kind.of(bytes.byteAt(body));
    if (kind == null) {
      throw new MalformedInput("unknown frame type " + bytes.byteAt(body));
    }
    int payload = body + 1;
    long id = 0;
    if (isNumbered(kind)) {
      if (length < 1 + Long.BYTES) {
        throw new MalformedInput("a request has no ID");
      }
      id = number(bytes, payload, Long.BYTES);
      payload += Long.BYTES;
    }
    frames.add(new Frame(kind, id, bytes.slice(payload, end)));
    return end;
  }

  private static long number(Bytes bytes, int at, int count) {
    long value = 0;
    for (int i = at; i < at + count; i++) {
      value = value << 8 | (bytes.byteAt(i) & 0xff);
    }
    return value;
  }

  /** Appends a batch to {@code target}. */
  static void write(List<Frame> frames, ByteBuf target) {
    for (Frame frame : frames) {
      target.writeInt(bodyOf(frame)).writeByte(frame.kind().number());
      if (isNumbered(frame.kind())) {
        target.writeLong(frame.id());
      }
      Bytes payload = frame.payload();
      target.writeBytes(payload.array(), payload.offset(), payload.length());
    }
  }

  /** The size of a batch on the wire. */
  static int sizeOf(List<Frame> frames) {
    int size = 0;
    for (Frame frame : frames) {
      size += sizeOf(frame);
    }
    return size;
  }

  /** The size of {@code frame} on the wire. */
  static int sizeOf(Frame frame) {
    return Integer.BYTES + bodyOf(frame);
  }

  private static int bodyOf(Frame frame) {
    return 1 + (isNumbered(frame.kind()) ? Long.BYTES : 0) + frame.payload().length();
  }

  private static boolean isNumbered(Frame.Kind kind) {
    return switch (kind) {
      case REQUEST, RESPONSE, FAILURE -> true;
      case MESSAGE, PING, PONG, CALL_BACK, SILENT -> false;
    };
  }
}
