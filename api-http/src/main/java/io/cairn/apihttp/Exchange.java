// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp;

import io.netty.buffer.ByteBuf;

/** One request in flight. All methods are called on the connection's event loop. */
interface Exchange {
  /** A request whose body does not matter. */
  Exchange IGNORES_BODY = (part, last) -> {};

  /** Takes a part of the body, which belongs to the caller. */
  void body(ByteBuf part, boolean last);

  /**
   * Whether the response waits for what other clients do, perhaps for ever. It is given up when the
   * client closes its sending side, because nothing else would show that the client has gone.
   */
  default boolean awaitsOthers() {
    return false;
  }

  /** The socket accepts more output. */
  default void writable() {}

  /** The response has been written completely. */
  default void completed() {}

  /** The connection has ended before that. */
  default void cancelled() {}
}
