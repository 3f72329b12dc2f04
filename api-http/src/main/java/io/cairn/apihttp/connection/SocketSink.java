// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.connection;

import io.cairn.apihttp.exchange.ResponseSink;
import io.cairn.spi.environment.OnLane;

/** A response sink with exclusive use of its socket, unlike an HTTP/2 stream. */
@OnLane("event loop of the connection")
interface SocketSink extends ResponseSink {
  SocketOutput output();

  @Override
  default void read(boolean on) {
    output().read(on);
  }

  @Override
  default long takenBytes() {
    return output().takenBytes();
  }

  @Override
  default void cutOff() {
    output().cutOff();
  }
}
