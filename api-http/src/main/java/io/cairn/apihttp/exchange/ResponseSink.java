// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.exchange;

import io.cairn.apigrpc.call.ResponseClient;
import io.cairn.spi.environment.OnLane;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;

/**
 * Sends one response to its client over HTTP/1.1, HTTP/2 or a WebSocket. The sink owns the buffers
 * that it is given, and charges their memory to the connection until they are sent.
 */
@OnLane("event loop of the connection")
public interface ResponseSink extends ResponseClient {
  /** Sends a whole response. */
  void send(HttpResponseStatus status, HttpHeaders headers, ByteBuf body);

  /** Begins a response of unknown length. */
  void begin(HttpResponseStatus status, HttpHeaders headers);

  /** Announces the length of the next message, which is written in several pieces. */
  default void announce(long messageBytes) {}

  /** Sends the next bytes of a response that was started with {@link #begin}. */
  void write(ByteBuf piece, boolean endsMessage);

  /** Ends a response that was started with {@link #begin}. */
  void end();

  /**
   * Whether the client can accept more output. Output that is written while this is false
   * accumulates in memory.
   */
  boolean isWritable();

  /**
   * Pauses or resumes reading the request. While reading is paused, flow control blocks the client.
   */
  void read(boolean on);

  /**
   * Turns the connection into a WebSocket.
   *
   * @param headers the headers to add to the response that accepts the request
   * @return the sink of the WebSocket
   * @throws ApiError.Failure if the request or the protocol does not allow the upgrade
   */
  default ResponseSink upgrade(HttpRequest request, HttpHeaders headers, int frameBytesMax) {
    throw new ApiError.Failure(ApiError.malformed("a WebSocket needs HTTP/1.1"));
  }
}
