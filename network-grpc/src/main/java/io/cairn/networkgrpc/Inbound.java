// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.http2.HeaderField;
import io.cairn.http2.Http2Stream;
import io.cairn.http2.grpc.GrpcHeaders;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.network.PeerNetwork.Channel;
import io.cairn.spi.store.Bytes;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An incoming stream from another member whose handshake has been accepted.
 *
 * <p>The stream applies backpressure. Reading pauses if too many requests await a response, or if
 * the other member stops reading the responses.
 */
@OnLane("peer-network")
final class Inbound implements BatchStream.Receiver {
  private static final int REQUESTS_IN_FLIGHT_MAX = 256;
  private static final int REPORTS_PER_SILENCE = 10;

  /** A working stream brings a ping for each pong. Fewer would also count a few lost packets. */
  private static final int PONGS_OF_SILENCE = 4;

  private final PeerEnvironment environment;
  private final Peer peer;
  private final Channel channel;
  private final Http2Stream stream;
  private final BatchStream batches;
  private final Consumer<Inbound> whenBuffering;

  /** The call that this member has made for the stream; null if the other member has called. */
  private @Nullable OutgoingCall callBack;

  private boolean isOpened;
  private boolean isClosed;
  private int inFlight;
  private long nextReportNanos;
  private int pongsSinceInput;

  /**
   * Takes over {@code stream}.
   *
   * @param whenBuffering called when incoming data has to be buffered because it cannot be
   *     delivered yet
   */
  Inbound(
      PeerEnvironment environment,
      Peer peer,
      Channel channel,
      Http2Stream stream,
      Consumer<Inbound> whenBuffering) {
    this.whenBuffering = whenBuffering;
    this.environment = environment;
    this.peer = peer;
    this.channel = channel;
    this.stream = stream;
    this.nextReportNanos = environment.time().nanos();
    this.batches = new BatchStream(stream, environment.options(), this);
    stream.listen(batches);
  }

  /** Takes over the stream of a {@link CallBack}, on which the handshakes have been exchanged. */
  static Inbound calledBack(
      PeerEnvironment environment, Peer peer, Channel channel, OutgoingCall call) {
    Inbound inbound = new Inbound(environment, peer, channel, call.stream(), _ -> {});
    inbound.callBack = call;
    return inbound;
  }

  /** Asks the member for a {@link CallBack}, and returns whether that was possible. */
  boolean askToCallBack() {
    boolean asks = isOpened && !isClosed && stream.isWritable();
    if (asks) {
      BatchStream.send(stream, List.of(Frame.CALL_BACK));
    }
    return asks;
  }

  /**
   * Counts a pong that has arrived on another connection, and returns whether the member should
   * learn that this stream is silent.
   */
  boolean isSilentAfterPong() {
    return isOpened && ++pongsSinceInput >= PONGS_OF_SILENCE;
  }

  boolean isCallBack() {
    return callBack != null;
  }

  /** Responds with this member's handshake. The other member can then start sending messages. */
  void open() {
    stream.writeHeaders(
        GrpcHeaders.response(
            PeerMethods.hello(environment.handshakeFor(peer.id())), environment.key().hashes()));
    isOpened = true;
  }

  Peer peer() {
    return peer;
  }

  boolean isClosed() {
    return isClosed;
  }

  /** Returns the memory used by buffered input, in bytes. */
  long bufferedBytes() {
    return batches.bufferedBytes();
  }

  @Override
  public void buffering() {
    pongsSinceInput = 0;
    peer.heard();
    long now = environment.time().nanos();
    if (channel == Channel.CONSENSUS && now - nextReportNanos >= 0) {
      nextReportNanos =
          now + environment.options().silenceMillis() * 1_000_000L / REPORTS_PER_SILENCE;
      environment.callbacks().watcher.receiving(peer.id());
    }
    whenBuffering.accept(this);
  }

  @Override
  public boolean isReading() {
    return !isClosed && inFlight < REQUESTS_IN_FLIGHT_MAX && stream.isWritable();
  }

  @Override
  public void received(Bytes batch) {
    pongsSinceInput = 0;
    peer.heard();
    peer.metrics().receivedBytes.add(batch.length());
    try {
      for (Frame frame : FrameBatch.parse(batch)) {
        if (isClosed) {
          return; // A receiver may have removed the member.
        }
        onFrame(frame);
      }
    } catch (MalformedInput e) {
      peer.metrics().receivedFailures.increment();
      environment
          .log()
          .warn(
              "rejected an unreadable stream from a remote peer",
              environment.between(
                  peer.id(), field("channel", channel.name()), field("error", e.reason())));
      end(Status.INVALID_ARGUMENT.withDescription(e.reason()));
    } catch (RuntimeException e) {
      // The message could not be processed. The fault may lie with the sender, so close only the
      // stream and keep this member running.
      peer.metrics().receivedFailures.increment();
      environment
          .log()
          .error(
              "cannot process a message of a remote peer",
              environment.between(peer.id(), field("channel", channel.name()), field("error", e)));
      end(Status.INTERNAL.withDescription("the message could not be processed"));
    }
  }

  private void onFrame(Frame frame) throws MalformedInput {
    switch (frame.kind()) {
      case MESSAGE ->
          environment.callbacks().receiver(channel).received(peer.id(), frame.payload());
      case REQUEST -> respond(frame.id(), frame.payload());
      case PING -> {
        // Send a pong only if the peer is reading from the stream. Otherwise unsent pongs would
        // accumulate.
        if (stream.isWritable()) {
          BatchStream.send(stream, List.of(Frame.PONG));
        }
      }
      case SILENT -> peer.reportedSilent();
      case RESPONSE, FAILURE, PONG, CALL_BACK ->
          throw new MalformedInput("a " + frame.kind() + " frame arrived without a request");
    }
  }

  private void respond(long id, Bytes request) {
    inFlight++;
    CompletionStage<Bytes> response;
    try {
      response = environment.callbacks().responder.respond(peer.id(), request);
    } catch (RuntimeException e) {
      onResponse(id, null, e);
      return;
    }
    var _ =
        response.whenComplete(
            (result, failure) -> environment.loop().execute(() -> onResponse(id, result, failure)));
  }

  private void onResponse(long id, @Nullable Bytes result, @Nullable Throwable failure) {
    inFlight--;
    if (isClosed) {
      return;
    }
    Frame frame;
    if (result == null) {
      frame = new Frame(Frame.Kind.FAILURE, id, Bytes.utf8(String.valueOf(failure)));
    } else if (result.length() > environment.options().messageBytesMax()) {
      frame =
          new Frame(
              Frame.Kind.FAILURE,
              id,
              Bytes.utf8("the response of " + result.length() + " bytes is too large"));
    } else {
      frame = new Frame(Frame.Kind.RESPONSE, id, result);
    }
    BatchStream.send(stream, List.of(frame));
    batches.deliver();
  }

  @Override
  public void writable() {
    batches.deliver();
  }

  @Override
  public void finished() {
    end(Status.OK);
  }

  @Override
  public void closed(String reason) {
    if (!isClosed) {
      environment
          .log()
          .info(
              "lost TCP streaming connection with remote peer",
              environment.between(
                  peer.id(), field("stream-reader-type", channel.name()), field("error", reason)));
      isClosed = true;
      if (callBack != null) {
        callBack.close();
      }
      peer.ended(channel, this);
    }
  }

  /** Closes the stream. The peer may open a new stream afterwards. */
  void close(String reason) {
    end(Status.UNAVAILABLE.withDescription(reason));
  }

  /** Closes the stream. If a rejection is given, it is reported to the peer. */
  void refuse(@Nullable Rejection why, String reason) {
    if (why == null) {
      close(reason);
    } else {
      end(why.status(), why.trailer());
    }
  }

  private void end(Status status, HeaderField... metadata) {
    if (!isClosed) {
      isClosed = true;
      batches.discard(); // Free the input now: the caller may never read the trailers.
      if (callBack != null) {
        callBack.close();
      } else {
        stream.writeTrailers(
            isOpened
                ? GrpcHeaders.trailers(status, metadata)
                : GrpcHeaders.trailersOnly(status, metadata));
      }
      peer.ended(channel, this);
    }
  }
}
