// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import com.google.common.primitives.Ints;
import io.cairn.apigrpc.http2.Http2Stream;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.ByteBufUtil;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Cuts the data of a stream into request messages, and passes them on as the call asks for them:
 * small ones at once, large ones when the {@link RequestMemoryLimiter} has memory for them.
 *
 * <p>Data stays outside the heap until its message is complete and wanted. Flow control keeps it
 * below {@link #WINDOW_BYTES}, so a large request waits at its client. Its size is known from its
 * prefix; once it is admitted, the client may send all of it.
 */
@OnLane("event loop of the connection")
final class RequestReader {
  /** What a client may send on a call without admission: a small request fits. */
  static final int WINDOW_BYTES = RequestMemoryLimiter.SMALL_BYTES + 1024;

  private static final int PREFIX_BYTES = GrpcStream.PREFIX_BYTES;

  /** The highest possible compression ratio. */
  private static final long INFLATION_MAX = 1032;

  private final Http2Stream stream;
  private final EventLoopCall call;
  private final boolean isGzip;
  private int wanted;
  private boolean hasEnded;
  private boolean isClosed;
  private boolean isDelivering;

  /** What has arrived and was not passed on, from a prefix on; null instead of empty. */
  private @Nullable ByteBuf held;

  /** Of the first held message, if it is large. */
  private RequestMemoryLimiter.@Nullable Place place;

  /** Whether the call has taken that place over. */
  private boolean isPlaceHeld;

  /** Watches an admitted message that is incomplete. */
  private @Nullable Future<?> stallCheck;

  RequestReader(Http2Stream stream, EventLoopCall call, boolean isGzip, int wanted) {
    this.stream = stream;
    this.call = call;
    this.isGzip = isGzip;
    this.wanted = wanted;
  }

  /** Takes the data of a frame. */
  void received(Bytes data, boolean isLast) {
    if (isClosed) {
      return;
    }
    hasEnded = isLast;
    if (held == null && wanted > 0 && isOneMessage(data)) {
      wanted--;
      int from = data.offset();
      call.onMessage(
          Bytes.of(Arrays.copyOfRange(data.array(), from + PREFIX_BYTES, from + data.length())));
    } else if (!data.isEmpty()) {
      call.run(() -> hold(data));
    }
    deliver();
  }

  /** The call wants {@code count} more messages. It gets none before this returns. */
  void request(int count) {
    wanted += count;
    if (held != null && !isDelivering) {
      deliverSoon();
    }
  }

  /** Passes nothing on any more, and frees what is held. */
  void close() {
    isClosed = true;
    dropHeld();
    leavePlace();
  }

  /** Most frames are exactly one message that is not compressed. */
  private static boolean isOneMessage(Bytes data) {
    byte[] bytes = data.array();
    int at = data.offset();
    return data.length() >= PREFIX_BYTES
        && bytes[at] == 0
        && Ints.fromBytes(bytes[at + 1], bytes[at + 2], bytes[at + 3], bytes[at + 4])
            == data.length() - PREFIX_BYTES;
  }

  private void hold(Bytes data) {
    if (held == null) {
      held = stream.allocator().directBuffer(data.length());
    }
    held.discardSomeReadBytes().writeBytes(data.array(), data.offset(), data.length());
  }

  private void deliverSoon() {
    call.loop.execute(this::deliver);
  }

  private void deliver() {
    isDelivering = true;
    try {
      while (held != null && wanted > 0) {
        Bytes message = next(held);
        if (message == null) {
          break;
        }
        wanted--;
        call.onMessage(message);
        leavePlace();
      }
    } catch (RuntimeException | Error e) {
      call.fail(e);
    }
    isDelivering = false;
    if (isClosed) {
      return;
    }
    if (held == null && hasEnded) {
      close();
      call.onHalfClose();
    } else if (stream.receiveWindow() < (WINDOW_BYTES - heldBytes()) / 2) {
      stream.permit(WINDOW_BYTES - heldBytes());
    }
  }

  /** Removes the first message; null if it is incomplete, has to wait, or has ended the call. */
  private @Nullable Bytes next(ByteBuf bytes) {
    int at = bytes.readerIndex();
    long length = bytes.readableBytes() < PREFIX_BYTES ? 0 : bytes.getUnsignedInt(at + 1);
    long missing = PREFIX_BYTES + length - bytes.readableBytes();
    int format = bytes.getUnsignedByte(at);
    if (format > (isGzip ? 1 : 0)) {
      return refuse(StatusMapping.unknownMessageFormat(format));
    }
    if (length > bytesMax()) {
      return refuse(StatusMapping.messageTooLarge(length, bytesMax()));
    }
    if (missing > 0 && hasEnded) {
      return refuse(StatusMapping.malformed("unexpected EOF"));
    }
    boolean isLarge = length > RequestMemoryLimiter.SMALL_BYTES || place != null;
    if (isLarge && !admit(format == 0 ? length : inflatedBytesMax(length))) {
      return null;
    }
    if (missing > 0) {
      awaitRest(bytes, (int) missing);
      return null;
    }
    ByteBuf content = bytes.slice(at + PREFIX_BYTES, (int) length);
    Bytes message = format == 0 ? Bytes.of(ByteBufUtil.getBytes(content)) : inflate(content);
    if (message != null) {
      bytes.skipBytes(PREFIX_BYTES + (int) length);
      if (isLarge || !bytes.isReadable()) {
        // A few bytes must not keep the buffer of a large message.
        held = bytes.isReadable() ? bytes.copy() : null;
        bytes.release();
      }
    }
    return message;
  }

  /** A message that turns out to be large is inflated again after its admission. */
  private @Nullable Bytes inflate(ByteBuf content) {
    int limit = place == null ? RequestMemoryLimiter.SMALL_BYTES : bytesMax();
    try (InputStream in = new GZIPInputStream(new ByteBufInputStream(content.duplicate()))) {
      byte[] message = in.readNBytes(limit);
      if (in.read() < 0) {
        return Bytes.of(message);
      }
    } catch (IOException e) {
      return refuse(StatusMapping.malformed("invalid gzip data"));
    }
    if (place != null) {
      return refuse(StatusMapping.inflatedMessageTooLarge(limit));
    }
    return admit(inflatedBytesMax(content.readableBytes())) ? inflate(content) : null;
  }

  /** Inflating holds a message twice: in pieces, and whole. */
  private long inflatedBytesMax(long length) {
    return 2 * Math.min(length * INFLATION_MAX, bytesMax());
  }

  /** Whether the first message may take {@code heapBytes}; otherwise it waits or was refused. */
  private boolean admit(long heapBytes) {
    if (place == null) {
      place = call.environment.requests().enter(heapBytes, this::deliverSoon);
      if (place == null) {
        call.fail(new StoreException(new Reason.TooManyRequests()));
        return false;
      }
      isPlaceHeld = call.hold(place);
    }
    return place.isTaken();
  }

  private void awaitRest(ByteBuf bytes, int missing) {
    if (stream.receiveWindow() < missing) {
      stream.permit(place == null ? WINDOW_BYTES - heldBytes() : missing + WINDOW_BYTES);
    }
    if (place != null && stallCheck == null) {
      bytes.ensureWritable(missing);
      checkLater();
    }
  }

  /** A client that does not send an admitted request must not block others. */
  private void checkLater() {
    RequestMemoryLimiter limiter = call.environment.requests();
    int seen = heldBytes();
    Runnable check =
        () -> {
          if (heldBytes() == seen && limiter.isAwaited()) {
            call.fail(new StoreException(new Reason.TooManyRequests()));
          } else {
            checkLater();
          }
        };
    stallCheck = call.loop.loop().schedule(check, limiter.stalledMillis(), TimeUnit.MILLISECONDS);
  }

  private @Nullable Bytes refuse(Status status) {
    call.close(status);
    return null;
  }

  private void leavePlace() {
    if (stallCheck != null) {
      stallCheck.cancel(false);
      stallCheck = null;
    }
    if (place != null && !isPlaceHeld) {
      place.giveBack();
    }
    place = null;
  }

  private void dropHeld() {
    if (held != null) {
      held.release();
      held = null;
    }
  }

  private int heldBytes() {
    return held == null ? 0 : held.readableBytes();
  }

  private int bytesMax() {
    return call.environment.messageBytesMax();
  }
}
