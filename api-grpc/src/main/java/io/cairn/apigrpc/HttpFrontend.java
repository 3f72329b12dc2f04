// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import io.cairn.http2.HeaderField;
import io.cairn.http2.Http2Stream;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.tls.ListenAddress;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import java.util.List;
import java.util.Map;

/**
 * Serves the requests that are not gRPC.
 *
 * <p>The gRPC transport detects the version of HTTP by the first bytes of a connection. On HTTP/2,
 * the content type of each request selects the API. A distribution without a frontend supports gRPC
 * only.
 */
@ThreadSafe
public interface HttpFrontend {
  /** Creates the request handler for a transport. The store may not be available yet. */
  Requests open(Startup startup);

  /** Whether this frontend also serves requests on the gRPC addresses. */
  default boolean sharesAddresses() {
    return true;
  }

  /** Additional addresses that do not serve gRPC, each with its own frontend. */
  default Map<ListenAddress, HttpFrontend> addresses() {
    return Map.of();
  }

  /** Serves requests. Each method runs on the event loop of its connection. */
  @ThreadSafe
  interface Requests {
    /**
     * Creates the handlers for a new HTTP/1.1 connection, in pipeline order. The first handler
     * receives the bytes from the socket.
     */
    List<ChannelHandler> http1(Channel connection);

    /**
     * Serves one request of an HTTP/2 connection. The implementation must either register a
     * listener on {@code stream} or end the stream at once.
     */
    void http2(Channel connection, Http2Stream stream, List<HeaderField> headers);
  }
}
