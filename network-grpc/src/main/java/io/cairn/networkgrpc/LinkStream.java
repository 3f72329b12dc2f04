// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.spi.environment.OnLane;

/** The stream of a {@link Link}. This member has dialled it, or the other has called back. */
@OnLane("peer-network")
interface LinkStream {
  OutgoingCall call();

  /** Closes the stream. The link is not notified. */
  void close();
}
