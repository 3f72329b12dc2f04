// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.http2.ErrorCode;
import io.cairn.http2.HeaderField;
import io.cairn.http2.Http2Stream;
import io.cairn.http2.grpc.GrpcHeaders;
import io.cairn.http2.grpc.MessageBuffer;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import java.util.List;

/** Sends and receives batches of frames on either side of an HTTP/2 stream. */
@OnLane("peer-network")
final class BatchStream implements Http2Stream.Listener {
  /**
   * The flow-control window. It limits the bytes that are in flight or not yet processed. A partly
   * received batch does not count toward the limit.
   */
  static final int WINDOW_BYTES = 4 << 20;

  /** Receives the events of a stream. */
  interface Receiver {
    /**
     * Whether the receiver is ready for the next batch. If not, the next call of {@link #deliver}
     * checks again.
     */
    boolean isReading();

    void received(Bytes batch);

    /** Called when data has arrived that cannot be delivered yet. */
    default void buffering() {}

    /** Called when the other side has sent its last batch. */
    void finished();

    /** Called when the stream becomes writable. */
    void writable();

    /** Called when the stream has ended. This is the last callback. */
    void closed(String reason);
  }

  private final Http2Stream stream;
  private final Receiver receiver;
  private final MessageBuffer incoming;
  private final long batchBytesMax;
  private String endReason = "the stream was reset";
  private boolean isFinishing;
  private boolean isClosed;
  private boolean isDelivering;

  BatchStream(Http2Stream stream, PeerNetworkOptions options, Receiver receiver) {
    this.stream = stream;
    this.receiver = receiver;
    this.incoming = new MessageBuffer(stream.allocator());
    this.batchBytesMax = batchBytesMax(options);
  }

  /** The maximum number of bytes that one stream buffers. */
  static long bufferedBytesMax(PeerNetworkOptions options) {
    return batchBytesMax(options) + WINDOW_BYTES;
  }

  private static long batchBytesMax(PeerNetworkOptions options) {
    return (long) options.messageBytesMax() + FrameBatch.BYTES_MAX;
  }

  /** Sends {@code frames} as one batch. */
  static void send(Http2Stream stream, List<Frame> frames) {
    MessageBuffer.send(stream, FrameBatch.sizeOf(frames), out -> FrameBatch.write(frames, out));
  }

  /** Sends {@code message} as the whole response to a call. */
  static void respond(Http2Stream stream, Bytes message, HeaderField... metadata) {
    stream.writeHeaders(GrpcHeaders.response(metadata));
    send(stream, List.of(Frame.message(message)));
    stream.writeTrailers(GrpcHeaders.SUCCESS);
  }

  @Override
  public void received(Bytes data, boolean isLast) {
    if (isClosed) {
      return;
    }
    Bytes batch = receiver.isReading() ? incoming.bypass(data) : null;
    if (batch == null) {
      incoming.add(data);
    } else {
      receiver.received(batch);
    }
    isFinishing = isLast;
    deliver();
    if (!incoming.isEmpty()) {
      receiver.buffering();
    }
  }

  /**
   * Returns the number of buffered bytes. If the oldest buffered batch is incomplete, its missing
   * bytes count too, because memory is reserved for them.
   */
  long bufferedBytes() {
    return incoming.isEmpty() ? 0 : incoming.size() + Math.min(incoming.missing(), batchBytesMax);
  }

  /** Discards the buffered data and all data that arrives later. */
  void discard() {
    isClosed = true;
    incoming.clear();
  }

  /** Delivers complete batches for as long as the receiver is ready for them. */
  void deliver() {
    if (isDelivering) {
      return;
    }
    isDelivering = true;
    while (!incoming.isEmpty() && receiver.isReading() && isFirstComplete()) {
      Bytes batch = incoming.copy();
      incoming.remove();
      receiver.received(batch);
    }
    isDelivering = false;
    if (isClosed || !receiver.isReading()) {
      return;
    }
    if (isFinishing) {
      isFinishing = false;
      receiver.finished();
    } else if (stream.receiveWindow() < WINDOW_BYTES / 2) {
      stream.permit(WINDOW_BYTES);
    }
  }

  @Override
  public void writable() {
    receiver.writable();
  }

  @Override
  public void closed(boolean isComplete) {
    discard();
    receiver.closed(endReason);
  }

  /** Whether the first batch is complete. Resets the stream if that batch cannot be accepted. */
  private boolean isFirstComplete() {
    if (incoming.format() == 0 && incoming.length() <= batchBytesMax) {
      incoming.reserve();
      return incoming.missing() == 0;
    }
    endReason =
        incoming.format() != 0
            ? "compressed messages are not supported"
            : "a message of %d bytes exceeds the limit of %d; give all members the same --max-request-bytes"
                .formatted(incoming.length(), batchBytesMax);
    stream.reset(ErrorCode.CANCEL);
    return false;
  }
}
