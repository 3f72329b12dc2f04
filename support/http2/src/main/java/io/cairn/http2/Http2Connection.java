// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2;

import static io.cairn.http2.ProtocolViolation.require;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.memory.MemoryAccount;
import io.cairn.spi.store.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.concurrent.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP/2 connection. It opens streams, routes frames to them, and ends them when the connection
 * closes.
 *
 * <table>
 * <caption>States</caption>
 * <tr><th>from</th><th>to</th><th>because</th></tr>
 * <tr><td>new</td><td>open</td><td>the peer's preface and settings have arrived</td></tr>
 * <tr><td>open</td><td>warned</td><td>a server {@link #drain drains}: a first GOAWAY tells the
 * client to open no more streams; streams in flight are served (RFC 9113, 6.8)</td></tr>
 * <tr><td>warned</td><td>draining</td><td>the client has acknowledged the ping that follows the
 * GOAWAY, or has
 * timed out: a second GOAWAY names the last stream</td></tr>
 * <tr><td>draining</td><td>closed</td><td>the last stream has ended</td></tr>
 * <tr><td>any</td><td>closed</td><td>the peer has disconnected, or has violated the
 * protocol</td></tr>
 * </table>
 *
 * <p>The connection's receive window is refilled at once, so that a waiting stream does not block
 * other streams. The stream windows bound the data that is received but not yet processed.
 *
 * <p>Streams and buffers are charged to the channel's {@link ConnectionMemory memory account}. If
 * the account has too little memory, a request is refused before its stream is opened.
 */
@OnLane("event loop of the connection")
final class Http2Connection {
  private static final int RECEIVE_WINDOW_BYTES = 4 << 20;
  private static final long WARNING_SECONDS = 5;
  private static final long LINGER_SECONDS = 1;
  private static final long WARNING_PING = 1;
  private static final int FRAME_SIZE_LIMIT = 1 << 24;

  private enum State {
    NEW,
    OPEN,
    WARNED,
    DRAINING,
    CLOSED
  }

  private final ChannelHandlerContext context;
  private final Http2Options options;
  private final Endpoint endpoint;
  private final boolean isServer;
  private final MemoryAccount account;
  private final FrameReader reader;
  private final FrameWriter writer;
  private final SendScheduler scheduler;
  private final KeepAlive keepAlive;
  private final Runnable flush = this::flush;
  private final Map<Integer, Http2Stream> streams = new HashMap<>();
  private State state = State.NEW;

  /** The timer that limits the time spent in the states NEW, WARNED and CLOSED. */
  private @Nullable Future<?> timer;

  private int lastOpened;
  private int lastServed;
  private int receivedBytes;
  private boolean isFlushDue;
  private boolean haveWindowsChanged;

  Http2Connection(ChannelHandlerContext context, Http2Options options, Endpoint endpoint) {
    this.context = context;
    this.options = options;
    this.endpoint = endpoint;
    this.isServer = endpoint instanceof Endpoint.Server;
    this.account = ConnectionMemory.of(context.channel());
    this.reader = new FrameReader(new Incoming(), context.alloc(), account.newCharge(), isServer);
    this.writer = new FrameWriter(context, account.newCharge(), this::flushSoon);
    this.scheduler = new SendScheduler(writer, this::flushSoon);
    this.keepAlive =
        new KeepAlive(
            options,
            context.executor(),
            writer,
            isServer,
            () -> abort(ErrorCode.NO_ERROR, "ping timeout"));
  }

  void start() {
    writer.preface(options, !isServer);
    writer.windowUpdate(0, RECEIVE_WINDOW_BYTES - Frames.DEFAULT_WINDOW_BYTES);
    after(Http2Handler.PREFACE_SECONDS_MAX, () -> abort(ErrorCode.NO_ERROR, "preface timeout"));
    if (endpoint instanceof Endpoint.Client client) {
      lastOpened = 1;
      client.connected(add(lastOpened));
    }
  }

  /** Processes bytes from the socket, and releases the buffer. */
  void read(ByteBuf bytes) {
    try {
      keepAlive.heard();
      reader.read(bytes);
    } catch (ProtocolViolation e) {
      abort(e.code, e.text);
    } catch (RuntimeException | Error e) {
      fail(e);
    } finally {
      bytes.release();
    }
  }

  /** Sends as much pending output as flow control allows. */
  void flush() {
    if (!isFlushDue || state == State.CLOSED) {
      return;
    }
    try {
      if (haveWindowsChanged) {
        haveWindowsChanged = false;
        streams.values().forEach(Http2Stream::schedule);
      }
      scheduler.run();
      isFlushDue = false;
      writer.flush();
    } catch (RuntimeException | Error e) {
      fail(e);
    }
    if (state == State.DRAINING && streams.isEmpty()) {
      closed("the server has stopped");
      var _ = context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> linger());
    }
  }

  /** Closes the connection. A server first lets its streams finish. */
  void drain() {
    if (state == State.NEW || !isServer) {
      flush();
      abort(ErrorCode.NO_ERROR, "");
    } else if (state == State.OPEN) {
      enter(State.WARNED);
      writer.goAway(Integer.MAX_VALUE, ErrorCode.NO_ERROR, "");
      writer.ping(WARNING_PING, false);
      after(WARNING_SECONDS, this::stopAccepting);
    }
  }

  /** Closes all streams, because the channel has closed or is about to. */
  void closed(String reason) {
    if (state != State.CLOSED) {
      enter(State.CLOSED);
      keepAlive.stop();
      reader.close();
      endpoint.closed(reason);
      List.copyOf(streams.values()).forEach(stream -> stream.close(false));
      writer.flush(); // If the channel is closed, this frees the buffer.
    } else if (!context.channel().isOpen()) {
      enter(State.CLOSED); // Cancels the timer, which keeps this connection in memory.
    }
  }

  ByteBufAllocator allocator() {
    return context.alloc();
  }

  void remove(int stream) {
    streams.remove(stream);
    if (state == State.DRAINING) {
      flushSoon();
    }
  }

  boolean isEvicted() {
    return account.isEvicted();
  }

  /**
   * Schedules a flush. Even during a read, the flush cannot be left to {@code channelReadComplete},
   * because TLS may deliver bytes without calling that method.
   */
  private void flushSoon() {
    if (!isFlushDue && state != State.CLOSED) {
      isFlushDue = true;
      context.executor().execute(flush);
    }
  }

  private void stopAccepting() {
    enter(State.DRAINING);
    writer.goAway(lastServed, ErrorCode.NO_ERROR, "");
  }

  void fail(Throwable failure) {
    endpoint.failed(failure);
    abort(ErrorCode.INTERNAL_ERROR, "an internal error");
  }

  /**
   * Sends GOAWAY and closes all streams immediately. The socket stays open for up to {@link
   * #LINGER_SECONDS}, so that the peer can read the reason.
   */
  private void abort(ErrorCode code, String reason) {
    if (state == State.CLOSED) {
      return;
    }
    try {
      writer.goAway(lastServed, code, reason);
      closed(reason);
    } finally {
      linger();
    }
  }

  /**
   * Shuts the output down after the last frame, and discards input until the peer closes or {@link
   * #LINGER_SECONDS} have passed. The socket is not closed at once, because closing it with unread
   * input would reset the connection. The peer could then lose the last frames.
   */
  private void linger() {
    if (!context.channel().isActive()) {
      closeChannel();
      return;
    }
    after(LINGER_SECONDS, this::closeChannel);
    var _ = context.channel().config().setAutoRead(true);
    var _ = context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> shutDownOutput());
  }

  private void shutDownOutput() {
    if (context.channel() instanceof DuplexChannel socket) {
      var _ = socket.shutdownOutput();
    }
  }

  private void closeChannel() {
    var _ = context.close();
  }

  private void enter(State next) {
    state = next;
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
  }

  private void after(long seconds, Runnable action) {
    timer = context.executor().schedule(action, seconds, TimeUnit.SECONDS);
  }

  private Http2Stream add(int id) {
    var stream =
        new Http2Stream(
            this, writer, scheduler, account.newCharge(), id, options.streamWindowBytes());
    streams.put(id, stream);
    return stream;
  }

  /**
   * Looks up a stream, and returns null if it is closed. A frame for a closed stream is not an
   * error, because the frame may already have been in flight (RFC 9113, 5.1).
   */
  private @Nullable Http2Stream find(int id) throws ProtocolViolation {
    require(
        (id & 1) == 1 && id <= lastOpened, "received a frame for a stream that was never opened");
    return streams.get(id);
  }

  /** Handles the frames received from the peer. */
  private final class Incoming implements FrameReader.Listener {
    @Override
    public void headers(int id, @Nullable List<HeaderField> fields, boolean isLast)
        throws ProtocolViolation {
      if (endpoint instanceof Endpoint.Server server) {
        request(server, id, fields, isLast);
      } else if (endpoint instanceof Endpoint.Client client && find(id) != null) {
        if (fields == null) {
          throw new ProtocolViolation(ErrorCode.PROTOCOL_ERROR, "the headers are too large");
        }
        client.responded(fields, isLast);
      }
    }

    private void request(
        Endpoint.Server server, int id, @Nullable List<HeaderField> fields, boolean isLast)
        throws ProtocolViolation {
      require((id & 1) == 1 && id > lastOpened, "HEADERS with an invalid stream ID");
      lastOpened = id;
      if (state == State.DRAINING || streams.size() >= options.streamsMax()) {
        writer.reset(id, ErrorCode.REFUSED_STREAM);
        return;
      }
      lastServed = id;
      add(id).open(isLast, fields, server);
    }

    @Override
    public void data(int id, Bytes data, int frameBytes, boolean isLast) throws ProtocolViolation {
      Http2Stream stream = find(id);
      receivedBytes += frameBytes;
      if (receivedBytes >= RECEIVE_WINDOW_BYTES / 4) {
        writer.windowUpdate(0, receivedBytes);
        receivedBytes = 0;
      }
      if (stream != null) {
        stream.received(data, frameBytes, isLast);
      }
    }

    @Override
    public void reset(int id) throws ProtocolViolation {
      require(id != 0, "RST_STREAM without a stream");
      // Ignore RST_STREAM for a stream that was never opened. RFC 9113 treats this as an error, but
      // etcd accepts it. Some clients send the frame if a call is cancelled before its headers have
      // been sent.
      Http2Stream stream = streams.get(id);
      if (stream != null) {
        stream.close(false);
      }
    }

    @Override
    public void setting(int identifier, long value) throws ProtocolViolation {
      switch (identifier) {
        case Frames.HEADER_TABLE_SIZE -> writer.tableSizeChanged();
        case Frames.ENABLE_PUSH -> require(value <= 1, "an invalid SETTINGS_ENABLE_PUSH");
        case Frames.INITIAL_WINDOW_SIZE -> {
          scheduler.initialStreamWindow(value);
          haveWindowsChanged = true;
        }
        case Frames.MAX_FRAME_SIZE ->
            require(
                value >= Frames.PAYLOAD_BYTES_MAX && value < FRAME_SIZE_LIMIT,
                "an invalid SETTINGS_MAX_FRAME_SIZE");
        default -> {
          // Ignore all other settings. Some are unknown or only advisory. The limit on concurrent
          // streams does not matter, because a server opens no streams and a client opens only one.
        }
      }
    }

    @Override
    public void settingsEnded() {
      writer.settingsAck();
      if (state == State.NEW) {
        enter(State.OPEN);
        keepAlive.start();
      }
    }

    @Override
    public void ping(long payload, boolean isAck) throws ProtocolViolation {
      if (!isAck) {
        keepAlive.acknowledge(payload, !streams.isEmpty());
      } else if (payload == WARNING_PING && state == State.WARNED) {
        stopAccepting();
      }
    }

    @Override
    public void windowUpdate(int id, int increment) throws ProtocolViolation {
      if (id == 0) {
        scheduler.enlargeWindow(increment);
        return;
      }
      Http2Stream stream = find(id);
      if (stream != null) {
        stream.enlargeWindow(increment);
      }
    }
  }
}
