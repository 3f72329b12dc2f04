// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.call;

import io.cairn.apigrpc.wire.Reply;
import io.cairn.spi.environment.OnLane;

/**
 * Sends the response of a gateway call to the client. If the response does not fit into memory, it
 * can be sent in parts.
 */
@OnLane("event loop of the connection")
public interface PartedResponseClient extends ResponseClient {
  /**
   * Sends some fields of the response. The call's final message then contains only the remaining
   * fields.
   *
   * @param whenWritten runs once the memory of the fields has been freed. It does not run if the
   *     call ends first
   */
  void sendPart(Reply fields, Runnable whenWritten);
}
