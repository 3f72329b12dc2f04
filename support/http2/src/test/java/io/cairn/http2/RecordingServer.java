// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2;

import io.cairn.spi.store.Bytes;
import io.netty.buffer.ByteBuf;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;

/** Records what a connection delivers to the server. Tests write the responses. */
final class RecordingServer implements Endpoint.Server {
  static final Http2Options OPTIONS = new Http2Options(2000, 70_000, 5_000, 60_000, 20_000);
  static final HeaderBlock OK = HeaderBlock.of(List.of(new HeaderField(":status", "200")));
  static final HeaderBlock END = HeaderBlock.of(List.of(new HeaderField("result", "0")));

  final List<Request> requests = new ArrayList<>();
  final List<Throwable> failures = new ArrayList<>();
  final List<String> endings = new ArrayList<>();

  static final class Request implements Http2Stream.Listener {
    final Http2Stream stream;
    final List<HeaderField> headers;
    final ByteArrayOutputStream body = new ByteArrayOutputStream();
    final List<String> events = new ArrayList<>();

    Request(Http2Stream stream, List<HeaderField> headers) {
      this.stream = stream;
      this.headers = headers;
    }

    /** Writes immediately if possible, as a real call does. */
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

  FrameClient connect() {
    return new FrameClient(_ -> new Http2Handler(OPTIONS, this));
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
  public void closed(String reason) {
    endings.add(reason);
  }
}
