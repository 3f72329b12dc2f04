// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.exchange;

import io.netty.buffer.ByteBuf;

/** One request in flight. All methods are called on the connection's event loop. */
public interface Exchange {
  /** An exchange that ignores the request body. */
  Exchange IGNORES_BODY = (part, last) -> {};

  /** Receives a part of the body. The caller still owns the buffer. */
  void body(ByteBuf part, boolean last);

  /**
   * Whether the request may wait indefinitely for other clients to act, as a lock request does.
   * Such a request is cancelled when the client half-closes the connection, because the server has
   * no other way to detect that the client has gone.
   */
  default boolean awaitsOthers() {
    return false;
  }

  /** Called when the socket accepts more output. */
  default void writable() {}

  /** Called when the response has been written completely. */
  default void completed() {}

  /** Called when the connection closed before the response was written completely. */
  default void cancelled() {}
}
