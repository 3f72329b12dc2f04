// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.connection;

import io.cairn.apihttp.exchange.ResponseSink;
import io.cairn.spi.environment.OnLane;

/** A response sink that has a socket to itself. In contrast, HTTP/2 streams share a socket. */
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
