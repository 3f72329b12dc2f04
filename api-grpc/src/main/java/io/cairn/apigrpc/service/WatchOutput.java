// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.service;

import io.cairn.apigrpc.memory.WatchMemoryLimiter;
import io.cairn.http2.ErrorCode;
import io.cairn.http2.Http2Stream;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.WatchMessage;
import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.EventExecutor;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Sends the messages of one watch stream, one piece after the other.
 *
 * <p>For a client that does not read, only one small piece is buffered, together with its position
 * in the message. {@link WatchMemoryLimiter} decides how long the events of that message stay in
 * memory.
 */
@OnLane("event loop of the connection")
final class WatchOutput {

  /** The call that sends the messages. */
  interface Source {
    /** Reads the events of the latest message again. */
    CompletionStage<List<Bytes>> readAgain();

    /** Continues writing when the stream accepts more output. */
    void resume();

    /** Counts a message of this size when sending begins. */
    void countSent(long bytes);
  }

  private final Source source;
  private final Http2Stream stream;
  private final WatchMemoryLimiter limiter;
  private final EventExecutor loop;

  /** The piece that is being filled, and its size limit. */
  private @Nullable ByteBuf piece;

  private int pieceBytesMax;

  /** Whether the operating system has yet to accept the last piece. */
  private boolean writing;

  /** The message that did not fit into the last piece. */
  private @Nullable WatchFrame rest;

  private WatchMemoryLimiter.@Nullable Events events;
  private boolean reading;
  private boolean broken;

  WatchOutput(Source source, Http2Stream stream, WatchMemoryLimiter limiter, EventExecutor loop) {
    this.source = source;
    this.stream = stream;
    this.limiter = limiter;
    this.loop = loop;
  }

  /** Whether the client has part of a message and cannot get the rest. */
  boolean isBroken() {
    return broken;
  }

  /** Whether the client has part of a message. */
  boolean isWithinMessage() {
    return rest != null;
  }

  /**
   * Begins a piece with the rest of the latest message. The caller must finish the piece with
   * {@link #flush}.
   *
   * @return false if nothing can be written now; the source is called when that changes
   */
  boolean begin() {
    if (writing || reading) {
      return false;
    }
    int window = Math.max(stream.sendWindow(), WatchMemoryLimiter.PIECE_BYTES_MIN);
    pieceBytesMax = Math.min(limiter.nextPieceBytes(), window);
    WatchFrame frame = rest;
    WatchMemoryLimiter.Events kept = events;
    if (frame == null || kept == null) {
      return true;
    }
    List<Bytes> runs = kept.runs();
    if (runs == null) {
      reading = true;
      kept.await();
      return false;
    }
    write(frame, runs);
    if (frame.left() == 0) {
      rest = null;
      release();
    }
    return true;
  }

  /** Whether the piece has space for another message, or at least for the beginning of one. */
  boolean hasRoom() {
    return rest == null && (piece == null || piece.readableBytes() < pieceBytesMax);
  }

  /**
   * Writes the next message.
   *
   * @return false if it is too long for gRPC, and nothing was written
   */
  boolean add(WatchMessage message) {
    List<Bytes> runs = message instanceof WatchMessage.Events event ? event.runs() : List.of();
    WatchFrame frame = new WatchFrame(message, runs);
    if (frame.messageBytes() > Integer.MAX_VALUE) {
      return false;
    }
    source.countSent(frame.messageBytes());
    write(frame, runs);
    if (frame.left() > 0) {
      rest = frame;
      events = limiter.hold(loop, runs, this::readAgain);
    }
    return true;
  }

  private void write(WatchFrame frame, List<Bytes> runs) {
    ByteBuf target = piece;
    if (target == null) {
      int expected = (int) Math.min(frame.left(), pieceBytesMax);
      target = stream.allocator().directBuffer(expected, pieceBytesMax);
      piece = target;
    }
    frame.writeTo(target, pieceBytesMax, runs);
  }

  /** Passes the piece to the network. */
  void flush() {
    ByteBuf filled = piece;
    if (filled == null) {
      return;
    }
    piece = null;
    int bytes = filled.readableBytes();
    writing = true;
    limiter.addPiece(bytes);
    stream.write(filled, taken -> written(bytes, taken));
  }

  private void written(int bytes, boolean taken) {
    limiter.addPiece(-bytes);
    writing = false;
    if (taken) { // If the piece was not sent, the stream and the call have ended.
      source.resume();
    }
  }

  private void readAgain() {
    if (events != null) {
      var _ = source.readAgain().whenComplete((runs, failure) -> loop.execute(() -> restore(runs)));
    }
  }

  private void restore(@Nullable List<Bytes> runs) {
    WatchFrame frame = rest;
    WatchMemoryLimiter.Events kept = events;
    if (frame == null || kept == null) {
      return;
    }
    if (runs != null && WatchMemoryLimiter.sizeOf(runs) == frame.eventBytes()) {
      kept.restore(runs);
      reading = false;
    } else {
      // Compaction has removed the events, or the previous values that the events include.
      broken = true;
    }
    source.resume();
  }

  /**
   * Called when the call has ended. If a message is incomplete, the stream is reset so that the
   * client notices.
   */
  void end() {
    if (rest != null) {
      rest = null;
      stream.reset(ErrorCode.REFUSED_STREAM);
    }
    release();
  }

  private void release() {
    WatchMemoryLimiter.Events kept = events;
    if (kept != null) {
      events = null;
      kept.release();
    }
  }
}
