// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.http2.Endpoint;
import io.cairn.http2.HeaderBlock;
import io.cairn.http2.HeaderField;
import io.cairn.http2.Http2Handler;
import io.cairn.http2.Http2Stream;
import io.cairn.http2.grpc.GrpcHeaders;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ConnectTimeoutException;
import java.net.ConnectException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A call to another member, on a dedicated connection that closes when the call ends. */
@OnLane("peer-network")
final class OutgoingCall {
  /**
   * Receives the events of a call. No event is delivered before {@link Dialer#call} has returned.
   */
  interface Listener {
    /** Called when the headers of the response have arrived. */
    void onHandshake(List<HeaderField> headers);

    void received(Bytes batch);

    /**
     * Called when more data can be sent. The first call comes when the connection is established.
     */
    void writable();

    /** Called when the call has ended for a reason other than {@link #close}. */
    void ended(String reason, @Nullable Rejection rejection);
  }

  private final NetworkLoop loop;
  private final PeerNetworkOptions options;
  private final HeaderBlock ownHeaders;
  private final Listener listener;
  private @Nullable Channel connection;
  private @Nullable Http2Stream stream;
  private boolean hasHandshake;
  private boolean isClosed;
  private boolean isRefused;

  OutgoingCall(
      NetworkLoop loop, PeerNetworkOptions options, HeaderBlock ownHeaders, Listener listener) {
    this.loop = loop;
    this.options = options;
    this.ownHeaders = ownHeaders;
    this.listener = listener;
  }

  /** Creates the handler that performs this call on a connected channel. */
  ChannelHandler handler() {
    return new Http2Handler(PeerMethods.HTTP2, new Events());
  }

  /**
   * Takes ownership of a channel that is not connected yet. Netty connects it later, on the event
   * loop.
   */
  void begin(ChannelFuture connecting) {
    // Check for an immediate failure first. If the process is out of file descriptors, Netty
    // creates no channel. The listener below would then have no event loop to run on.
    if (connecting.cause() != null) {
      failToConnect(connecting.cause());
      return;
    }
    connection = connecting.channel();
    loop.track(connection);
    var _ =
        connecting.addListener(done -> {
          if (!done.isSuccess()) {
            failToConnect(done.cause());
          }
        });
  }

  /** Takes over a stream that the other member has opened as a {@link CallBack}. */
  void adopt(Channel accepted, Http2Stream opened) {
    connection = accepted;
    stream = opened;
    hasHandshake = true;
    opened.listen(new BatchStream(opened, options, new Events()));
    opened.writeHeaders(ownHeaders);
  }

  /** Returns the stream, which exists from the first {@link Listener#writable} callback on. */
  Http2Stream stream() {
    return Objects.requireNonNull(stream);
  }

  /** Whether the other host has not yet accepted the connection. */
  boolean isConnecting() {
    return connection != null && !connection.isActive();
  }

  boolean isClosed() {
    return isClosed;
  }

  /** Returns whether the stream is open and its send queue is short enough for another batch. */
  boolean isWritable() {
    return stream != null && stream.isWritable();
  }

  /** Sends a batch. Use this method only after the first {@link Listener#writable} callback. */
  void send(List<Frame> frames) {
    BatchStream.send(stream(), frames);
  }

  /** Half-closes the stream: no further batch follows. */
  void finish() {
    if (stream != null) {
      stream.writeEnd();
    }
  }

  /** Sends the data that can be sent immediately, and then closes the call. */
  void close() {
    Channel open = connection;
    connection = null;
    isClosed = true;
    if (open != null) {
      // Defer the close, so that the connection is not closed within one of its own callbacks.
      loop.execute(() -> {
        var _ = open.close();
      });
    }
  }

  /**
   * Ends the call and passes the reason to the listener. Does nothing if the call has already
   * ended.
   */
  void end(String reason, @Nullable Rejection rejection) {
    if (!isClosed) {
      close();
      loop.execute(() -> listener.ended(reason, rejection));
    }
  }

  /** Whether the call has ended because nothing listens at the address. */
  boolean isRefused() {
    return isRefused;
  }

  private void failToConnect(Throwable cause) {
    isRefused = cause instanceof ConnectException && !(cause instanceof ConnectTimeoutException);
    end(Objects.requireNonNullElse(cause.getMessage(), cause.toString()), null);
  }

  private final class Events implements Endpoint.Client, BatchStream.Receiver {
    @Override
    public void connected(Http2Stream opened) {
      if (isClosed) {
        return; // Its handshake could arrive after that of its successor, and replace that stream.
      }
      stream = opened;
      opened.listen(new BatchStream(opened, options, this));
      opened.writeHeaders(ownHeaders);
      writable();
    }

    @Override
    public void responded(List<HeaderField> fields, boolean isLast) {
      if (isLast || hasHandshake || !"200".equals(HeaderField.find(fields, ":status"))) {
        Rejection rejection = Rejection.of(fields);
        end(rejection == null ? GrpcHeaders.describe(fields) : rejection.text(), rejection);
      } else if (!isClosed) {
        hasHandshake = true;
        listener.onHandshake(fields);
      }
    }

    @Override
    public boolean isReading() {
      return !isClosed;
    }

    @Override
    public void received(Bytes batch) {
      if (hasHandshake) {
        listener.received(batch);
      } else {
        end("the response has no headers", null);
      }
    }

    @Override
    public void finished() {
      end("the response has no trailers", null);
    }

    @Override
    public void writable() {
      if (!isClosed) {
        listener.writable();
      }
    }

    @Override
    public void closed(String reason) {
      end(reason, null);
    }

    @Override
    public void failed(Throwable failure) {
      if (failure instanceof Error error) {
        throw loop.fail(error);
      }
      end(failure.toString(), null);
    }
  }
}
