// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.network.PeerNetwork.Channel;
import io.cairn.spi.network.PeerNetwork.Gate;
import io.cairn.spi.network.PeerNetwork.JoinResponder;
import io.cairn.spi.network.PeerNetwork.Receiver;
import io.cairn.spi.network.PeerNetwork.Refusal;
import io.cairn.spi.network.PeerNetwork.Responder;
import io.cairn.spi.network.PeerNetwork.Watcher;
import io.cairn.spi.network.UnknownCallers;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The callbacks registered with the network: receivers, responder, watcher and gate. The member's
 * startup threads register them before the network starts. After that, only the network's loop
 * reads them. By default, events are ignored.
 */
@ThreadSafe
final class Callbacks {
  private static final Receiver IGNORE = (from, message) -> {};

  // Each callback is written once when it is registered, and read by the loop. The callbacks are
  // independent of each other.
  private final Map<Channel, Receiver> receivers = new ConcurrentHashMap<>();
  volatile Responder responder =
      (from, request) ->
          CompletableFuture.failedStage(
              new IOException("this member does not serve peer requests"));
  volatile Watcher watcher = new Unwatched();
  volatile UnknownCallers.Listener unknownCallers = (_, _) -> {};
  volatile Gate gate = (_, _, _, _) -> null;
  volatile Supplier<Bytes> evidence = () -> Bytes.EMPTY;
  volatile Supplier<Bytes> description = () -> Bytes.EMPTY;
  volatile @Nullable Bytes descriptionUntilStart;
  volatile JoinResponder joinResponder =
      (_, _, _) ->
          CompletableFuture.failedStage(
              new IOException("this member does not serve requests to join"));

  void receive(Channel channel, Receiver receiver) {
    receivers.put(channel, receiver);
  }

  Receiver receiver(Channel channel) {
    return receivers.getOrDefault(channel, IGNORE);
  }

  private static final class Unwatched implements Watcher {
    @Override
    public void connected(long member, long incarnation, long boot) {}

    @Override
    public void lost(long member) {}

    @Override
    public void refused(long member, Refusal refusal, String reason) {}
  }
}
