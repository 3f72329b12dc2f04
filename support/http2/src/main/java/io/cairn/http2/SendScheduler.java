// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2;

import io.cairn.spi.environment.OnLane;
import io.netty.buffer.ByteBuf;
import java.util.LinkedHashSet;

/**
 * Shares a connection among the streams that have data to send. Each stream sends one frame in
 * turn, so a long response does not delay the others. Sending continues while the connection's
 * window is open and the socket is writable.
 */
@OnLane("event loop of the connection")
final class SendScheduler {
  private final FrameWriter writer;
  private final Runnable flushSoon;

  /**
   * The streams with queued data. A stream whose own window is exhausted is removed when its turn
   * comes.
   */
  private final LinkedHashSet<Http2Stream> waiting = new LinkedHashSet<>();

  private int window = Frames.DEFAULT_WINDOW_BYTES;
  private int initialStreamWindow = Frames.DEFAULT_WINDOW_BYTES;

  SendScheduler(FrameWriter writer, Runnable flushSoon) {
    this.writer = writer;
    this.flushSoon = flushSoon;
  }

  /** Returns the connection's send window in bytes, which all streams share. */
  int window() {
    return window;
  }

  /** The peer's initial window for each stream, in bytes. Window updates add to it. */
  int initialStreamWindow() {
    return initialStreamWindow;
  }

  void initialStreamWindow(long bytes) throws ProtocolViolation {
    initialStreamWindow = checked(bytes);
  }

  void enlargeWindow(int increment) throws ProtocolViolation {
    ProtocolViolation.require(increment != 0, "WINDOW_UPDATE without an increment");
    window = checked((long) window + increment);
    flushSoon.run();
  }

  /**
   * Whether a frame of {@code length} bytes can be written at once without overtaking another
   * stream.
   */
  boolean isFreeFor(int length) {
    return length <= window && waiting.isEmpty() && writer.hasRoom();
  }

  /**
   * Begins a DATA frame, as {@link FrameWriter#data} does, and deducts its length from the window.
   */
  ByteBuf data(int stream, int length) {
    ByteBuf out = writer.data(stream, length);
    window -= length;
    return out;
  }

  void add(Http2Stream stream) {
    waiting.add(stream);
    flushSoon.run();
  }

  void remove(Http2Stream stream) {
    waiting.remove(stream);
  }

  /** Writes queued data while the send window is open and the socket can accept more. */
  void run() {
    while (!waiting.isEmpty() && window > 0 && writer.hasRoom()) {
      waiting.removeFirst().writeQueuedFrame();
    }
  }

  private static int checked(long window) throws ProtocolViolation {
    if (window > Integer.MAX_VALUE) {
      throw new ProtocolViolation(ErrorCode.FLOW_CONTROL_ERROR, "a window exceeds 2^31-1 bytes");
    }
    return (int) window;
  }
}
