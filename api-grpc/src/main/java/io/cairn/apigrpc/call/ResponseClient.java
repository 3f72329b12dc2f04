// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.call;

import io.cairn.spi.environment.OnLane;

/** The client of a call, which reads the response at its own pace. */
@OnLane("event loop of the connection")
public interface ResponseClient {
  /** A counter that grows whenever the client reads a part of the response. */
  long takenBytes();

  /** Ends the response at once, and discards the unsent part. */
  void cutOff();
}
