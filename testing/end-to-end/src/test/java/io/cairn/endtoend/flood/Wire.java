// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.flood;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The bytes of HTTP/2 and gRPC requests that no client library would send. */
final class Wire {
  static final int DATA = 0;
  static final int HEADERS = 1;
  static final int RST_STREAM = 3;
  static final int SETTINGS = 4;
  static final int CONTINUATION = 9;
  static final int FRAME_BYTES = 16_384;

  private static final int WINDOW_UPDATE = 8;
  private static final int END_STREAM = 1;
  private static final int END_HEADERS = 4;
  private static final short INITIAL_WINDOW_SIZE = 4;

  /** Calls are written in batches, because a write per call would be slower than the server. */
  private static final int BATCH_BYTES = 1 << 16;

  /** Makes the frames of the call on a stream. */
  interface Call {
    byte[] on(int stream);
  }

  private Wire() {}

  /**
   * A connection with {@code count} calls. The server may send data only if {@code acceptsData}.
   */
  static Stream<byte[]> calls(int count, boolean acceptsData, Call call) {
    int perBatch = Math.max(1, BATCH_BYTES / call.on(1).length);
    return Stream.concat(
        Stream.of(preface(acceptsData)),
        IntStream.range(0, Math.ceilDiv(count, perBatch))
            .mapToObj(batch ->
                join(
                    IntStream.range(batch * perBatch, Math.min(count, (batch + 1) * perBatch))
                        .mapToObj(i -> call.on(2 * i + 1))
                        .toArray(byte[][]::new))));
  }

  static byte[] preface(boolean acceptsData) {
    int window = acceptsData ? 1 << 30 : 0;
    return join(
        ascii("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"),
        frame(
            SETTINGS,
            0,
            0,
            ByteBuffer.allocate(6).putShort(INITIAL_WINDOW_SIZE).putInt(window).array()),
        frame(WINDOW_UPDATE, 0, 0, ByteBuffer.allocate(4).putInt(1 << 30).array()));
  }

  /** Opens a call of {@code method}, such as {@code etcdserverpb.KV/Put}. */
  static byte[] headers(int stream, String method) {
    return frame(
        HEADERS,
        END_HEADERS,
        stream,
        join(
            field(":method", "POST"),
            field(":scheme", "http"),
            field(":path", "/" + method),
            field("content-type", "application/grpc")));
  }

  /** Opens a call and sends {@code data}, which must fit into the initial window. */
  static Call call(String method, byte[] data, boolean isComplete) {
    return stream -> {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      out.writeBytes(headers(stream, method));
      for (int at = 0; at < data.length; at += FRAME_BYTES) {
        int end = Math.min(data.length, at + FRAME_BYTES);
        int flags = isComplete && end == data.length ? END_STREAM : 0;
        out.writeBytes(frame(DATA, flags, stream, Arrays.copyOfRange(data, at, end)));
      }
      return out.toByteArray();
    };
  }

  /** A message with its gRPC prefix. */
  static byte[] message(byte[] content) {
    return ByteBuffer.allocate(5 + content.length)
        .put((byte) 0)
        .putInt(content.length)
        .put(content)
        .array();
  }

  static byte[] frame(int type, int flags, int stream, byte[] payload) {
    return ByteBuffer.allocate(9 + payload.length)
        .putInt(payload.length << 8 | type)
        .put((byte) flags)
        .putInt(stream)
        .put(payload)
        .array();
  }

  static byte[] repeat(byte[] bytes, int count) {
    return ascii(new String(bytes, ISO_8859_1).repeat(count));
  }

  static byte[] ascii(String text) {
    return text.getBytes(ISO_8859_1);
  }

  static byte[] join(byte[]... parts) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      out.writeBytes(part);
    }
    return out.toByteArray();
  }

  private static byte[] field(String name, String value) {
    return ascii("\0" + (char) name.length() + name + (char) value.length() + value);
  }
}
