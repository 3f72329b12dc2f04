// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.connection;

import io.cairn.apihttp.exchange.ApiError;
import io.cairn.apihttp.exchange.Exchange;
import io.cairn.apihttp.exchange.HttpResponder;
import io.cairn.apihttp.exchange.HttpRouter;
import io.cairn.apihttp.exchange.ResponseSink;
import io.cairn.spi.environment.OnLane;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpRequest;
import java.util.Map;

/**
 * Connects one request with the endpoint that the router selects. This class works with any version
 * of HTTP.
 */
@OnLane("event loop of the connection")
final class ServedRequest implements Exchange {
  /** The memory overhead of a request, its response and its call, excluding the headers. */
  private static final int REQUEST_BYTES = 1024;

  /** The memory overhead of one header, excluding the text of its name and value. */
  static final int FIELD_BYTES = 128;

  private final HttpRouter router;
  private final HttpRequest request;
  private final HttpResponder response;
  private Exchange exchange = IGNORES_BODY;

  ServedRequest(Channel channel, HttpRouter router, HttpRequest request, ResponseSink sink) {
    this.router = router;
    this.request = request;
    this.response =
        new HttpResponder(channel, request, sink, router.commonHeaders(request), router.log());
  }

  /** Returns the memory used by the request line and headers of {@code request}. */
  static long bytesOf(HttpRequest request) {
    long bytes = (long) REQUEST_BYTES + request.uri().length();
    for (var fields = request.headers().iteratorCharSequence(); fields.hasNext(); ) {
      Map.Entry<CharSequence, CharSequence> field = fields.next();
      bytes += FIELD_BYTES + field.getKey().length() + field.getValue().length();
    }
    return bytes;
  }

  HttpResponder response() {
    return response;
  }

  /** Passes the request to its endpoint. */
  void begin() {
    // Charge twice the size, because the call keeps its own copies of the key and the headers.
    if (response.newCharge().trySet(2 * bytesOf(request))) {
      response.guard(() -> exchange = router.begin(request, response));
    } else {
      ApiError.NO_MEMORY.send(response);
    }
  }

  @Override
  public void body(ByteBuf part, boolean last) {
    if (!response.isComplete()) {
      response.guard(() -> exchange.body(part, last));
    }
  }

  @Override
  public boolean awaitsOthers() {
    return exchange.awaitsOthers();
  }

  @Override
  public void writable() {
    response.guard(exchange::writable);
  }

  @Override
  public void completed() {
    end(exchange::completed);
  }

  @Override
  public void cancelled() {
    end(exchange::cancelled);
  }

  private void end(Runnable notification) {
    exchange = IGNORES_BODY;
    response.release();
    response.guard(notification);
  }
}
