// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.availability;

import static io.cairn.kernel.availability.Symptoms.DOUBT;
import static io.cairn.kernel.availability.Symptoms.ELECTION;
import static io.cairn.kernel.availability.Symptoms.LASTING;
import static io.cairn.kernel.availability.Symptoms.PROMPT;

import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerRequest;
import io.cairn.kernel.peer.PeerResponse;
import io.cairn.kernel.peer.PeerResponse.Serving;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.environment.OnLane;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Asks the other voters whether they serve, while this member doubts that it does. */
@OnLane("availability")
final class PeerReports {
  /** A tick so long ago that nothing is recent. */
  private static final long NEVER = Integer.MIN_VALUE;

  private record Request(long tick, CompletableFuture<PeerResponse> response) {}

  private static final class Peer {
    final List<Request> pending = new ArrayList<>();
    @Nullable PeerResponse report;
    long askedAt = NEVER;
    long heardAt = NEVER;
  }

  private final PeerCalls calls;
  private final long self;
  private final long timeoutNanos;
  private final Map<Long, Peer> peers = new TreeMap<>();

  private List<Long> voters = List.of();
  private long now;
  private long serving;
  private long asked;
  private long quick;
  private long slow;

  PeerReports(PeerCalls calls, long self, long timeoutNanos) {
    this.calls = calls;
    this.self = self;
    this.timeoutNanos = timeoutNanos;
  }

  Symptoms.Peers tick(List<Long> currentVoters, boolean asks) {
    now++;
    voters = currentVoters;
    peers.keySet().retainAll(voters);
    for (long voter : voters) {
      if (voter != self) {
        poll(voter, asks);
      }
    }
    boolean isQuick = isMajority(peer -> now - peer.askedAt <= PROMPT);
    asked = asks ? asked + 1 : 0;
    quick = isQuick ? quick + 1 : 0;
    slow = asks && !isQuick ? slow + 1 : 0;
    serving = findServing() != 0 ? serving + 1 : 0;
    return new Symptoms.Peers(isMajority(this::isFresh), serving);
  }

  /** Whether a majority has responded promptly for a while. */
  boolean isWellConnected() {
    return quick >= ELECTION;
  }

  /** For how long no majority has responded promptly. */
  long slowTicks() {
    return slow;
  }

  /**
   * Returns the voters that wait for {@code leader}, in ascending order. The list is empty unless
   * they are a majority, and reach each other much sooner than the leader.
   */
  List<Long> listHeldUpBy(long leader) {
    Peer slowest = peers.get(leader);
    if (slowest == null || now - slowest.askedAt <= PROMPT || !isWellConnected()) {
      return List.of();
    }
    List<Long> waiting =
        voters.stream().filter(voter -> voter == self || waits(voter)).sorted().toList();
    return waiting.size() > voters.size() / 2 ? waiting : List.of();
  }

  private boolean waits(long voter) {
    Peer peer = peers.get(voter);
    return peer != null
        && now - peer.askedAt <= PROMPT
        && reports(peer, PROMPT, report -> report.isWellConnected() && !report.isPrompt());
  }

  /**
   * Returns a voter that serves promptly, or 0. A release before R6 shows only that it can be
   * reached, so it counts once this member's doubt has outlasted an election.
   */
  long findServing() {
    return find(peer ->
        isFresh(peer)
            && (peer.report instanceof Serving report ? report.isPrompt() : asked >= LASTING));
  }

  /** Returns the voter that has made such a report last, however slowly it arrived, or 0. */
  long findReporting(Predicate<Serving> content) {
    return find(peer -> reports(peer, LASTING, content));
  }

  /**
   * Whether the reports of the last ticks show that a renewal would succeed. They take the same
   * connections as a renewal and its confirmation.
   */
  boolean showRenewals(Leadership leadership) {
    if (leadership.self()) {
      return isMajority(
          peer -> reports(peer, DOUBT, report -> report.vouchedTerm() == leadership.term()));
    }
    long leader = find(peer -> reports(peer, DOUBT, Serving::renews));
    return leader != 0 && (leadership.leader() == 0 || leadership.leader() == leader);
  }

  private boolean reports(Peer peer, int ticks, Predicate<Serving> content) {
    return now - peer.heardAt < ticks
        && peer.report instanceof Serving report
        && content.test(report);
  }

  private boolean isFresh(Peer peer) {
    return now - peer.heardAt < ELECTION && peer.heardAt - peer.askedAt <= ELECTION;
  }

  private long find(Predicate<Peer> condition) {
    long found = 0;
    long newest = NEVER;
    for (Map.Entry<Long, Peer> peer : peers.entrySet()) {
      if (peer.getValue().heardAt > newest && condition.test(peer.getValue())) {
        found = peer.getKey();
        newest = peer.getValue().heardAt;
      }
    }
    return found;
  }

  private boolean isMajority(Predicate<Peer> condition) {
    int count = voters.contains(self) ? 1 : 0;
    for (Peer peer : peers.values()) {
      count += condition.test(peer) ? 1 : 0;
    }
    return count > voters.size() / 2;
  }

  /** Repeats a request that may be lost, but still takes its response. */
  private void poll(long voter, boolean asks) {
    Peer peer = peers.computeIfAbsent(voter, _ -> new Peer());
    for (Request request : peer.pending) {
      if (request.response.state() == Future.State.SUCCESS) {
        peer.report = request.response.resultNow();
        peer.askedAt = request.tick;
        peer.heardAt = now;
      }
    }
    peer.pending.removeIf(
        request -> request.tick <= peer.askedAt || request.response.isCompletedExceptionally());
    if (asks && (peer.pending.isEmpty() || now - peer.pending.getLast().tick >= ELECTION)) {
      peer.pending.add(
          new Request(
              now,
              calls.ask(voter, new PeerRequest.Serving(), timeoutNanos).toCompletableFuture()));
    }
  }
}
