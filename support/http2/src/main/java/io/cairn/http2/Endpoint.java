// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2;

import io.cairn.spi.environment.OnLane;
import java.util.List;

/** The application on the client or server side of one connection. */
@OnLane("event loop of the connection")
public sealed interface Endpoint {
  /**
   * Called when the connection is closing because of an internal error. It is not called for peer
   * or network errors.
   */
  void failed(Throwable failure);

  /** Called when the connection has closed. Its streams are closed after this call. */
  void closed(String reason);

  /** The server side of a connection, which serves requests. */
  non-sealed interface Server extends Endpoint {
    /**
     * Called when a request begins. The server must either set a listener on {@code stream} or end
     * the stream immediately.
     */
    void open(Http2Stream stream, List<HeaderField> headers);

    /**
     * Called when the connection's memory account has too little memory for a request. The server
     * ends the stream at once.
     */
    default void refuse(Http2Stream stream, List<HeaderField> headers) {
      stream.reset(ErrorCode.REFUSED_STREAM);
    }
  }

  /** The client side of a connection, which makes a single request. */
  non-sealed interface Client extends Endpoint {
    /**
     * Called when the stream is open. The client then sets a listener on {@code stream} and writes
     * the headers of its request.
     */
    void connected(Http2Stream stream);

    /**
     * Called when the response headers or trailers have arrived. {@code isLast} is true for
     * trailers.
     */
    void responded(List<HeaderField> fields, boolean isLast);
  }
}
