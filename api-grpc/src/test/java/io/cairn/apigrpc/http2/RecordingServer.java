// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.http2;

import io.cairn.spi.store.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Records what a connection passes on; tests write the responses. */
final class RecordingServer extends ChannelInboundHandlerAdapter
    implements Http2Connection.Handler {
  static final Http2Options OPTIONS = new Http2Options(2000, 70_000, 5_000, 60_000, 20_000);
  static final HeaderBlock OK = HeaderBlock.of(List.of(new HeaderField(":status", "200")));
  static final HeaderBlock END = HeaderBlock.of(List.of());

  final List<Request> requests = new ArrayList<>();
  final List<Throwable> failures = new ArrayList<>();
  private @Nullable Http2Connection connection;

  static final class Request implements Http2Stream.Listener {
    final Http2Stream stream;
    final List<HeaderField> headers;
    final ByteArrayOutputStream body = new ByteArrayOutputStream();
    final List<String> events = new ArrayList<>();

    Request(Http2Stream stream, List<HeaderField> headers) {
      this.stream = stream;
      this.headers = headers;
    }

    /** Writes as calls do: at once if possible. */
    void write(byte[] data) {
      ByteBuf shared = stream.tryWrite(data.length);
      if (shared != null) {
        shared.writeBytes(data);
      } else {
        stream.write(
            stream.allocator().directBuffer().writeBytes(data),
            isTaken -> events.add(isTaken ? "taken" : "dropped"));
      }
    }

    @Override
    public void received(Bytes data, boolean isLast) {
      body.writeBytes(data.toByteArray());
      if (isLast) {
        events.add("last");
      }
    }

    @Override
    public void writable() {
      events.add("writable");
    }

    @Override
    public void closed(boolean isComplete) {
      events.add(isComplete ? "complete" : "cancelled");
    }
  }

  Http2Connection connection() {
    return Objects.requireNonNull(connection);
  }

  @Override
  public void open(Http2Stream stream, List<HeaderField> headers) {
    requests.add(new Request(stream, headers));
    stream.listen(requests.getLast());
  }

  @Override
  public void failed(Throwable failure) {
    failures.add(failure);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    connection = new Http2Connection(context, OPTIONS, this);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    connection().read((ByteBuf) bytes);
    connection().flush();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    connection().closed();
  }
}
