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
 * Sends the messages of one watch stream. The output is split into pieces of limited size, and only
 * one piece is written at a time.
 *
 * <p>If the client stops reading, this class keeps only one small piece and the position reached in
 * the current message. {@link WatchMemoryLimiter} decides how long the events of that message stay
 * in memory.
 */
@OnLane("event loop of the connection")
final class WatchOutput {

  /** The call that sends the messages. */
  interface Source {
    /** Rereads the latest message's events from the store. */
    CompletionStage<List<Bytes>> readAgain();

    /** Continues writing when the stream accepts more output. */
    void resume();

    /**
     * Records a message of {@code bytes} bytes in the metrics. Called when the message starts to be
     * sent.
     */
    void countSent(long bytes);
  }

  private final Source source;
  private final Http2Stream stream;
  private final WatchMemoryLimiter limiter;
  private final EventExecutor loop;

  /** Holds the bytes of the current piece that the connection could not take at once, if any. */
  private @Nullable ByteBuf overflow;

  private int pieceBytes;
  private int pieceBytesMax;

  /** True until the operating system has accepted the previous write. */
  private boolean writing;

  /** The partly written message that did not fit into the previous piece, or null. */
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

  /** Whether a message has been partly sent to the client and can no longer be completed. */
  boolean isBroken() {
    return broken;
  }

  /** Whether a message has been only partly written to the client. */
  boolean isWithinMessage() {
    return rest != null;
  }

  /**
   * Starts a new piece, and continues any partly written message in it. The caller must send the
   * piece with {@link #flush}.
   *
   * @return false if nothing can be written now; {@link Source#resume} is called once writing is
   *     possible again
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

  /** Whether the current piece has space for at least the beginning of another message. */
  boolean hasRoom() {
    return rest == null && pieceBytes < pieceBytesMax;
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
    int bytes = (int) Math.min(frame.left(), pieceBytesMax - pieceBytes);
    // Write into the connection's buffer if possible, which saves an allocation and a copy.
    ByteBuf target = overflow != null ? overflow : stream.tryWrite(bytes);
    if (target == null) {
      target = stream.allocator().directBuffer(bytes, pieceBytesMax);
      overflow = target;
    }
    frame.writeTo(target, bytes, runs);
    pieceBytes += bytes;
  }

  /** Writes the current piece to the network. */
  void flush() {
    int bytes = pieceBytes;
    if (bytes == 0) {
      return;
    }
    ByteBuf queued = overflow;
    overflow = null;
    pieceBytes = 0;
    writing = true;
    limiter.addPiece(bytes);
    Http2Stream.WriteListener listener = taken -> written(bytes, taken);
    if (queued == null) {
      stream.whenWritten(listener);
    } else {
      stream.write(queued, listener);
    }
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
      // The message cannot be completed, because compaction has removed its events or their
      // previous values.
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
