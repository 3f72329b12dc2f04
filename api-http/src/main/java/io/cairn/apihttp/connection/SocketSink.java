// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.connection;

import io.cairn.apihttp.exchange.ResponseSink;
import io.cairn.spi.environment.OnLane;

/** A sink that has the whole socket to itself, unlike a stream of HTTP/2. */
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
