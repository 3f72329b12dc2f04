// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.call;

import io.cairn.apigrpc.memory.RequestMemoryLimiter;
import io.cairn.http2.Http2Stream;
import io.cairn.http2.grpc.MessageBuffer;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.memory.MemoryCharge;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.grpc.Status;
import io.netty.buffer.ByteBufInputStream;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Splits the data of a stream into request messages, and delivers the messages on demand. Small
 * messages are delivered at once. Large messages wait until the {@link RequestMemoryLimiter} has
 * memory for them.
 *
 * <p>Data stays outside the heap until its message is complete and the call has asked for it. Flow
 * control keeps the buffered data below {@link #WINDOW_BYTES}, so at first the client can send only
 * the start of a large request. The start includes the length prefix, which gives the full size.
 * The client may send the rest once the request is admitted. A large request is admitted only if
 * its caller has logged in. Until a request is admitted, its buffered data counts toward the
 * connection's memory use.
 */
@OnLane("event loop of the connection")
public final class RequestReader {
  /**
   * The number of bytes that a client may send on a call before its request is admitted. A small
   * request fits into this window.
   */
  public static final int WINDOW_BYTES = RequestMemoryLimiter.SMALL_BYTES + 1024;

  /** The highest possible compression ratio. */
  private static final long INFLATION_MAX = 1032;

  private enum Login {
    UNCHECKED,
    PENDING,
    PASSED
  }

  private final Http2Stream stream;
  private final EventLoopCall call;
  private final boolean isGzip;
  private final MessageBuffer held;
  private @Nullable MemoryCharge charge;
  private int wanted;
  private boolean hasEnded;
  private boolean isClosed;
  private boolean isDelivering;
  private Login login = Login.UNCHECKED;

  /**
   * The memory reservation for the first buffered message. Only a large message has a reservation.
   */
  private RequestMemoryLimiter.@Nullable Place place;

  /** Whether the call has taken ownership of the memory reservation. */
  private boolean isPlaceHeld;

  /** The timer that checks for a stalled client while an admitted request is still arriving. */
  private @Nullable Future<?> stallCheck;

  RequestReader(Http2Stream stream, EventLoopCall call, boolean isGzip, int wanted) {
    this.stream = stream;
    this.call = call;
    this.isGzip = isGzip;
    this.held = new MessageBuffer(stream.allocator());
    this.wanted = wanted;
  }

  /** Receives the data of a frame. */
  void received(Bytes data, boolean isLast) {
    if (isClosed) {
      return;
    }
    hasEnded = isLast;
    Bytes message = wanted > 0 ? held.bypass(data) : null;
    if (message == null) {
      call.run(() -> held.add(data));
    } else {
      wanted--;
      call.onMessage(message);
    }
    deliver();
  }

  /** Requests {@code count} more messages. None is delivered before this method returns. */
  void request(int count) {
    wanted += count;
    if (!held.isEmpty() && !isDelivering) {
      deliverSoon();
    }
  }

  /** Stops delivering messages, and frees the buffered data. */
  void close() {
    isClosed = true;
    held.clear();
    charge(0);
    releaseSlot();
    stopChecking();
  }

  /**
   * Charges the connection for buffered data. The charge is created lazily, because most requests
   * arrive in one frame and are never buffered.
   */
  private void charge(int bytes) {
    if (charge == null && bytes > 0) {
      charge = call.memory().newCharge();
    }
    if (charge != null) {
      EventLoopCall.require(charge, bytes);
    }
  }

  private void deliverSoon() {
    call.loop.execute(this::deliver);
  }

  private void deliver() {
    isDelivering = true;
    try {
      while (!held.isEmpty() && wanted > 0) {
        Bytes message = next();
        if (message == null) {
          break;
        }
        wanted--;
        call.onMessage(message);
        if (isPlaceHeld && !hasEnded && !isClosed) {
          checkLater(); // The call keeps the reservation and cannot start until the stream ends.
        } else if (place != null) {
          stopChecking();
        }
        releaseSlot();
      }
      boolean isAdmitted = place != null && !held.isEmpty() && place.isTaken();
      charge(isAdmitted ? 0 : held.capacity());
    } catch (RuntimeException | Error e) {
      call.fail(e);
    }
    isDelivering = false;
    if (isClosed) {
      return;
    }
    if (held.isEmpty() && hasEnded) {
      close();
      call.onHalfClose();
    } else if (stream.receiveWindow() < (WINDOW_BYTES - held.size()) / 2) {
      stream.permit(WINDOW_BYTES - held.size());
    }
  }

  /**
   * Removes and returns the first message. Returns null if the message is incomplete, has to wait,
   * or has caused the call to fail.
   */
  private @Nullable Bytes next() {
    long length = held.length();
    long missing = held.missing();
    int format = held.format();
    if (format > (isGzip ? 1 : 0)) {
      return refuse(StatusMapping.unknownMessageFormat(format));
    }
    if (length > bytesMax()) {
      return refuse(StatusMapping.messageTooLarge(length, bytesMax()));
    }
    if (missing > 0 && hasEnded) {
      return refuse(StatusMapping.malformed("unexpected EOF"));
    }
    boolean isLarge =
        length > RequestMemoryLimiter.SMALL_BYTES || place != null || login == Login.PENDING;
    if (isLarge && !admit(format == 0 ? length : inflatedBytesMax(length))) {
      return null;
    }
    if (missing > 0) {
      awaitRest((int) missing);
      return null;
    }
    Bytes message = format == 0 ? held.copy() : inflate();
    if (message != null) {
      held.remove();
    }
    return message;
  }

  /**
   * Decompresses the first buffered message. If the output exceeds the limit for small messages,
   * decompression stops, and starts over once memory has been reserved.
   */
  private @Nullable Bytes inflate() {
    int limit = place == null ? RequestMemoryLimiter.SMALL_BYTES : bytesMax();
    try (InputStream in = new GZIPInputStream(new ByteBufInputStream(held.content()))) {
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
    return admit(inflatedBytesMax(held.length())) ? inflate() : null;
  }

  /**
   * Returns the peak memory needed to decompress a message. The result is briefly in memory twice:
   * once in chunks and once as a single array.
   */
  private long inflatedBytesMax(long length) {
    return 2 * Math.min(length * INFLATION_MAX, bytesMax());
  }

  /**
   * Tries to reserve {@code heapBytes} for the first buffered message. Returns false if the message
   * must wait or has been refused.
   */
  private boolean admit(long heapBytes) {
    if (login == Login.UNCHECKED) {
      login = Login.PENDING;
      call.requireLogin(this::loginPassed);
    }
    if (login != Login.PASSED) {
      return false;
    }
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

  private void loginPassed() {
    login = Login.PASSED;
    if (!isDelivering) {
      deliver();
    }
  }

  private void awaitRest(int missing) {
    if (stream.receiveWindow() < missing) {
      stream.permit(place == null ? WINDOW_BYTES - held.size() : missing + WINDOW_BYTES);
    }
    if (place != null && stallCheck == null) {
      held.reserve();
      checkLater();
    }
  }

  /**
   * Schedules a check that the admitted request is still arriving. If the client sends too slowly
   * while other requests wait for memory, the check fails the call.
   */
  private void checkLater() {
    stopChecking();
    RequestMemoryLimiter limiter = call.environment.requests();
    int seen = held.size();
    Runnable check =
        () -> {
          if (held.size() - seen < RequestMemoryLimiter.SMALL_BYTES && limiter.isAwaited()) {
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

  private void stopChecking() {
    if (stallCheck != null) {
      stallCheck.cancel(false);
      stallCheck = null;
    }
  }

  private void releaseSlot() {
    if (place != null && !isPlaceHeld) {
      place.giveBack();
    }
    place = null;
    isPlaceHeld = false;
  }

  private int bytesMax() {
    return call.environment.messageBytesMax();
  }
}
