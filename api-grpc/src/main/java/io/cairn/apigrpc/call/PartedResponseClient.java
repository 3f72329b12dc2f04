// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.call;

import io.cairn.apigrpc.wire.Reply;
import io.cairn.spi.environment.OnLane;

/**
 * The output to the client of a gateway call. A response that does not fit into memory can be sent
 * through this interface in parts.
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
