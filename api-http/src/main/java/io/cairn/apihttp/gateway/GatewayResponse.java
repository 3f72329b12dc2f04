// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Descriptors.Descriptor;
import io.cairn.apigrpc.wire.Reply;
import io.cairn.apihttp.exchange.ApiError;
import io.cairn.apihttp.exchange.HttpResponder;
import io.cairn.apihttp.json.MessageText;
import io.cairn.apihttp.json.ResponseJson;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.memory.MemoryCharge;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes the response messages of a gateway call as text. The text is produced incrementally, and
 * only as fast as the client reads it.
 *
 * <p>Messages are queued as protobuf, so the complete text of a message is never held in memory. A
 * unary call reserves the memory for its single response. In a streaming call, the memory for the
 * messages is charged to the connection.
 */
@OnLane("event loop of the connection")
final class GatewayResponse {
  /** After this many writes, the response yields the event loop to other connections. */
  private static final int PIECES_PER_TURN = 32;

  private static final HttpHeaders HEADERS =
      new DefaultHttpHeaders().set("Grpc-Metadata-Content-Type", "application/grpc");

  /**
   * These headers disable buffering in nginx, which would otherwise hold messages back until its
   * buffer is full.
   */
  private static final HttpHeaders STREAM_HEADERS = HEADERS.copy().set("X-Accel-Buffering", "no");

  private final HttpResponder response;
  private final Descriptor type;
  private final StreamFormat format;
  private final Runnable whenReady;
  private final MemoryCharge charge;
  private final ArrayDeque<Part> parts = new ArrayDeque<>(2);

  /** The JSON encoder for a unary call's response; null for a streaming call. */
  private final @Nullable ResponseJson single;

  /** Whether only a part of the current message has been sent. */
  private boolean isInMessage;

  /** Whether {@link #write} is running, or has scheduled itself to continue on the event loop. */
  private boolean isWriting;

  /**
   * The action that ends the response once the queued output has been written; null while the call
   * is still running.
   */
  private @Nullable Runnable ending;

  /**
   * A unit of queued output: either one message of a stream, or some fields of a unary response.
   */
  private record Part(ByteBuf encoded, MessageText text, boolean endsMessage, Runnable written) {}

  /**
   * Creates the response for a call to {@code route}.
   *
   * @param whenReady runs when {@link #isReady} has become true again
   */
  GatewayResponse(
      HttpResponder response, Gateway.Route route, StreamFormat format, Runnable whenReady) {
    this.response = response;
    this.type = route.response().getDescriptorForType();
    this.format = format;
    this.whenReady = whenReady;
    this.charge = response.newCharge();
    this.single = route.isStream() ? null : new ResponseJson(type, false);
  }

  /** Whether a further message would be sent at once. */
  boolean isReady() {
    return parts.isEmpty() && response.isWritable();
  }

  /**
   * Sends the next group of fields in a unary response. The {@code written} callback runs
   * afterwards.
   */
  void addFields(Reply fields, boolean isLast, Runnable written) {
    ByteBuf encoded = copyOf(fields);
    MessageText text = Objects.requireNonNull(single).of(encoded.nioBuffer(), isLast);
    parts.add(new Part(encoded, text, isLast, written));
    writeUnlessBusy();
  }

  /**
   * Sends a message of a stream.
   *
   * @return false if the stream must end after this message
   * @throws ApiError.Failure if there is no memory for the message
   */
  boolean addMessage(Reply message) {
    long bytes = message.size();
    if (bytes <= HttpResponder.PIECE_BYTES) {
      charge.add(bytes);
    } else if (!charge.tryAdd(bytes)) {
      throw new ApiError.Failure(ApiError.NO_MEMORY);
    }
    ByteBuf encoded = copyOf(message);
    boolean isLast;
    try {
      isLast = format.isLast(encoded.nioBuffer());
      MessageText text = format.text(type, encoded.nioBuffer());
      parts.add(new Part(encoded, text, true, () -> charge.add(-bytes)));
    } catch (IOException e) {
      encoded.release();
      throw new UncheckedIOException(e);
    }
    writeUnlessBusy();
    return !isLast;
  }

  /** Ends the response after the queued messages. */
  void end() {
    endWith(() -> {
      response.beginStream(format.contentType(), STREAM_HEADERS);
      response.endStream();
    });
  }

  /** Ends the response with the error that made the call fail. */
  void fail(ApiError error) {
    if (single == null && !response.hasBegun() && parts.isEmpty()) {
      error.send(response, format.refusal(error));
    } else {
      refuse(error);
    }
  }

  /**
   * Ends the response with an error for an invalid request. etcd's gateway reports such errors
   * without calling the service.
   */
  void refuse(ApiError error) {
    if (!response.hasBegun() && (single != null || parts.isEmpty())) {
      error.send(response);
    } else if (single != null) {
      // Abort the response, because there is no other way to report the error. The HTTP status has
      // already been sent, and the JSON body cannot carry an error.
      response.cutOff();
    } else {
      endWith(() -> {
        response.write(Unpooled.wrappedBuffer(format.error(error).getBytes(UTF_8)), true);
        response.endStream();
      });
    }
  }

  /** Called when the client is ready for more output. */
  void writable() {
    writeUnlessBusy();
    notifyIfReady();
  }

  /** Frees the messages that have not been sent. */
  void release() {
    parts.forEach(part -> part.encoded.release());
    parts.clear();
  }

  private void endWith(Runnable last) {
    ending = last;
    writeUnlessBusy();
  }

  /**
   * Copies the reply. The original refers to slices of much larger blocks in the store, so queuing
   * it would keep those blocks in memory.
   */
  private ByteBuf copyOf(Reply reply) {
    if (reply.size() <= HttpResponder.PIECE_BYTES) {
      return Unpooled.wrappedBuffer(reply.toByteArray());
    }
    ByteBuf copy = response.allocator().directBuffer(Math.toIntExact(reply.size()));
    reply.writeTo(copy);
    return copy;
  }

  private void writeUnlessBusy() {
    if (!isWriting) {
      write();
    }
  }

  private void write() {
    isWriting = true;
    for (int pieces = 0; !parts.isEmpty() && response.isWritable(); pieces++) {
      if (pieces == PIECES_PER_TURN) {
        response.execute(() -> {
          write();
          notifyIfReady();
        });
        return;
      }
      try {
        writePiece(parts.element());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    isWriting = false;
    if (parts.isEmpty() && ending != null) {
      ending.run();
    }
  }

  private void notifyIfReady() {
    if (!isWriting && isReady()) {
      whenReady.run();
    }
  }

  private void writePiece(Part part) throws IOException {
    ByteBuf piece =
        Unpooled.buffer(2 * Math.min(part.encoded.readableBytes() + 64, HttpResponder.PIECE_BYTES));
    boolean isComplete = part.text.appendTo(piece);
    boolean endsMessage = isComplete && part.endsMessage;
    if (isComplete) {
      parts.remove().encoded.release();
    }
    if (single != null && endsMessage && !isInMessage) {
      response.send(HttpResponseStatus.OK, HttpResponder.JSON, piece, HEADERS);
    } else {
      response.beginStream(format.contentType(), single == null ? STREAM_HEADERS : HEADERS);
      if (single == null && !isComplete && !isInMessage) {
        response.announce(lengthOf(format.text(type, part.encoded.nioBuffer())));
      }
      isInMessage = !endsMessage;
      response.write(piece, endsMessage);
    }
    if (isComplete) {
      part.written.run();
    }
  }

  private static long lengthOf(MessageText text) throws IOException {
    ByteBuf piece = Unpooled.buffer(2 * HttpResponder.PIECE_BYTES);
    long length = 0;
    boolean isComplete;
    do {
      isComplete = text.appendTo(piece.clear());
      length += piece.readableBytes();
    } while (!isComplete);
    return length;
  }
}
