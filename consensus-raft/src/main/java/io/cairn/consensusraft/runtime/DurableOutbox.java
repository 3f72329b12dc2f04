// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import io.cairn.consensusraft.core.CoreObserver;
import io.cairn.consensusraft.core.Effects.Outgoing;
import io.cairn.consensusraft.identity.ForkGuard;
import io.cairn.consensusraft.inbox.Peers;
import io.cairn.consensusraft.wire.PeerMessage;
import io.cairn.spi.environment.OnLane;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Holds messages back until the state that they acknowledge is durable (O1). */
@OnLane("raft")
final class DurableOutbox {
  private final Peers peers;
  private final ForkGuard forkGuard;
  private final @Nullable CoreObserver observer;
  private final Deque<Outgoing> waiting = new ArrayDeque<>();
  private long durableToken;

  DurableOutbox(Peers peers, ForkGuard forkGuard, @Nullable CoreObserver observer) {
    this.peers = peers;
    this.forkGuard = forkGuard;
    this.observer = observer;
  }

  /** Sends each message whose log writes are already durable, and queues the other messages. */
  void send(List<Outgoing> messages) {
    for (Outgoing outgoing : messages) {
      if (outgoing.after() <= durableToken) {
        send(outgoing);
      } else {
        waiting.addLast(outgoing);
      }
    }
  }

  /**
   * Sends the messages that were waiting for the log writes up to {@code token} to become durable.
   */
  void durable(long token) {
    durableToken = Math.max(durableToken, token);
    // The waiting messages are in ascending token order.
    while (!waiting.isEmpty() && waiting.getFirst().after() <= durableToken) {
      send(waiting.removeFirst());
    }
  }

  private void send(Outgoing outgoing) {
    if (observer != null) {
      observer.leaves(outgoing);
    }
    long to = outgoing.message().header().to();
    PeerMessage preamble = forkGuard.preambleOf(outgoing.message());
    if (preamble != null) {
      peers.send(to, preamble);
    }
    peers.send(to, new PeerMessage.Raft(outgoing.message()));
  }
}
