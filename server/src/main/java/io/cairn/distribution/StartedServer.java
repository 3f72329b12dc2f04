// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A server whose {@code start} method has returned.
 *
 * @param addresses the addresses bound for clients; none if the server was stopped early
 */
record StartedServer(Server server, List<InetSocketAddress> addresses) {
  /**
   * Starts a server. If the start finds repairable damage, that server is stopped and a new server
   * takes over. A new server is needed because the parts of a server cannot be started twice.
   *
   * @throws StartException if the start fails; the log has the reason, and nothing is left running
   */
  static StartedServer start(Supplier<Server> servers, CompletableFuture<?> stopRequested)
      throws StartException {
    Server server = servers.get();
    while (true) {
      try {
        return new StartedServer(server, server.start(stopRequested));
      } catch (StartException failure) {
        if (!server.startsAgainAfter(failure)) {
          throw failure;
        }
        server = servers.get();
        server.continueAfter(failure);
      }
    }
  }
}
