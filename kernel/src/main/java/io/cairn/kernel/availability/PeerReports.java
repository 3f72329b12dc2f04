// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.availability;

import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerRequest;
import io.cairn.kernel.peer.PeerResponse;
import io.cairn.spi.environment.OnLane;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Asks the other voters whether they serve, while this member doubts that it does. */
@OnLane("availability")
final class PeerReports {
  private static final class Peer {
    @Nullable CompletableFuture<PeerResponse> pending;
    @Nullable PeerResponse report;
    long age;
  }

  private final PeerCalls calls;
  private final long self;
  private final long timeoutNanos;
  private final Map<Long, Peer> peers = new TreeMap<>();
  private long serving;
  private long asked;

  PeerReports(PeerCalls calls, long self, long timeoutNanos) {
    this.calls = calls;
    this.self = self;
    this.timeoutNanos = timeoutNanos;
  }

  Symptoms.Peers tick(List<Long> voters, boolean asks) {
    peers.keySet().retainAll(voters);
    asked = asks ? asked + 1 : 0;
    int heard = 0;

    for (long voter : voters) {
      PeerResponse report = voter == self ? null : poll(voter, asks);
      heard += voter == self || report != null ? 1 : 0;
    }
    boolean isMajority = heard > voters.size() / 2;
    serving = findServing() != 0 ? serving + 1 : 0;
    return new Symptoms.Peers(isMajority, serving);
  }

  /**
   * Returns a voter that serves promptly, or 0. A release before R6 shows only that it can be
   * reached, so it counts once this member's doubt has outlasted an election.
   */
  long findServing() {
    for (Map.Entry<Long, Peer> peer : peers.entrySet()) {
      PeerResponse report = peer.getValue().report;
      if (report instanceof PeerResponse.Serving(boolean isPrompt)
          ? isPrompt
          : report != null && asked >= Symptoms.LASTING) {
        return peer.getKey();
      }
    }
    return 0;
  }

  private @Nullable PeerResponse poll(long voter, boolean asks) {
    Peer peer = peers.computeIfAbsent(voter, _ -> new Peer());
    if (++peer.age >= Symptoms.ELECTION) {
      peer.report = null;
    }
    if (peer.pending != null && peer.pending.isDone()) {
      if (!peer.pending.isCompletedExceptionally()) {
        peer.report = peer.pending.resultNow();
        peer.age = 0;
      }
      peer.pending = null;
    }
    if (peer.pending == null && asks) {
      peer.pending =
          calls.ask(voter, new PeerRequest.Serving(), timeoutNanos).toCompletableFuture();
    }
    return peer.report;
  }
}
