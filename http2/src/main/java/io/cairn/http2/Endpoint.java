// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2;

import io.cairn.spi.environment.OnLane;
import java.util.List;

/** The user of one connection, on either of its sides. */
@OnLane("event loop of the connection")
public sealed interface Endpoint {
  /** An error in this process, not one of the peer or the network, ends the connection. */
  void failed(Throwable failure);

  /** The connection has ended. Its streams end next. */
  void closed(String reason);

  /** Serves requests. */
  non-sealed interface Server extends Endpoint {
    /** A request begins. The server listens to {@code stream}, or ends it at once. */
    void open(Http2Stream stream, List<HeaderField> headers);

    /** The connection's memory account has no room for a request. The server ends it at once. */
    default void refuse(Http2Stream stream, List<HeaderField> headers) {
      stream.reset(ErrorCode.REFUSED_STREAM);
    }
  }

  /** Makes one request. */
  non-sealed interface Client extends Endpoint {
    /** The client listens to {@code stream}, and writes the headers of its request. */
    void connected(Http2Stream stream);

    /** The headers or, if {@code isLast}, the trailers of the response have arrived. */
    void responded(List<HeaderField> fields, boolean isLast);
  }
}
