// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.call;

import io.cairn.apigrpc.wire.Reply;
import io.cairn.spi.environment.OnLane;

/**
 * The client side of a gateway call. It can send a response in parts if the response does not fit
 * into memory.
 */
@OnLane("event loop of the connection")
public interface PartedResponseClient extends ResponseClient {
  /**
   * Sends some fields of the response. The call's final message then contains only the remaining
   * fields.
   *
   * @param whenWritten runs when the memory of the fields has been freed, unless the call ends
   *     first
   */
  void sendPart(Reply fields, Runnable whenWritten);
}
