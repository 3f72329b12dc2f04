// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import io.cairn.member.StartResult;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A server whose {@code start} method has returned.
 *
 * @param addresses the addresses bound for clients; none if the server was stopped early
 */
public record StartedServer(Server server, List<InetSocketAddress> addresses) {
  /**
   * Starts a server. If startup finds repairable damage, the server is stopped and replaced by a
   * new instance. A new instance is needed because a server's components cannot be started twice.
   *
   * @throws StartFailure if the start fails; the log has the reason, and nothing is left running
   */
  public static StartedServer start(Supplier<Server> servers, CompletableFuture<?> stopRequested)
      throws StartFailure {
    Server server = servers.get();
    StartResult result = server.attempt(Optional.empty(), stopRequested);
    while (result instanceof StartResult.Restart restart) {
      server = servers.get();
      result = server.attempt(Optional.of(restart), stopRequested);
    }
    return new StartedServer(server, server.addresses(result));
  }
}
