// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.call;

import io.cairn.apigrpc.wire.Reply;
import io.cairn.spi.environment.OnLane;

/** The client of a gateway call that can send a response which does not fit into memory. */
@OnLane("event loop of the connection")
public interface PartedResponseClient extends ResponseClient {
  /**
   * Sends some fields of the response. The call's message then has only the last fields.
   *
   * @param whenWritten runs when the memory of the fields has been freed, unless the call ends
   *     first
   */
  void sendPart(Reply fields, Runnable whenWritten);
}
