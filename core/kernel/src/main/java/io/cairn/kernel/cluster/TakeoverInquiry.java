// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.network.MemberNetwork;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Asks the peers of a member that is about to {@linkplain Takeover take over}.
 *
 * <p>The member describes itself before it asks, so of two members that are forced at once, at
 * least one sees the other. The one that should win waits until the other has given way, or has
 * taken over without having seen it.
 */
@OnLane("join")
public final class TakeoverInquiry {
  /** A leader that has lost its majority, and then its followers, take this long to notice. */
  private static final int LEADER_TIMEOUTS = 4;

  private final Takeover takeover;
  private final MemberNetwork network;
  private final Joiner.Environment environment;
  private final List<String> urls;
  private final long electionNanos;
  private final long begunNanos;
  private final Map<String, ClusterDescription> lastResponses = new TreeMap<>();
  private final Map<String, Long> clusterIds = new TreeMap<>();
  private final CompletableFuture<Collection<ClusterDescription>> result =
      new CompletableFuture<>();

  /** Prepares to ask the members in the log, and those at {@code contacts}. */
  public TakeoverInquiry(
      Takeover takeover,
      MemberNetwork network,
      Joiner.Environment environment,
      List<String> contacts) {
    this.takeover = takeover;
    this.network = network;
    this.environment = environment;
    this.urls = Stream.concat(takeover.knownUrls(), contacts.stream()).distinct().toList();
    this.electionNanos = TimeUnit.MILLISECONDS.toNanos(environment.electionMillis());
    this.begunNanos = environment.time().nanos();
  }

  /** Returns the last response of each peer. Cancelling the future ends the inquiry. */
  @OnLane("any")
  public CompletableFuture<Collection<ClusterDescription>> start() {
    network.describeUntilStart(takeover.describe(false).encode());
    environment.lane().execute(this::ask);
    return result;
  }

  /**
   * Whether {@code url} has responded for a cluster other than {@code own}. Call this at the end.
   */
  @OnLane("any")
  public boolean hasOtherCluster(String url, long own) {
    return clusterIds.getOrDefault(url, own) != own;
  }

  private void ask() {
    if (!result.isDone()) {
      var survey = Survey.of(network, urls, Survey.timeoutNanos(electionNanos));
      environment.lane().whenDone(survey, (_, _) -> decide(survey.join()));
    }
  }

  private void decide(Survey survey) {
    Map<String, ClusterDescription> responses = survey.running();
    responses.forEach(takeover::heard);
    responses.forEach((url, peer) -> clusterIds.put(url, peer.clusterId()));
    responses.values().removeIf(peer -> !takeover.counts(peer));
    lastResponses.putAll(responses);
    boolean mayLoseLeader =
        environment.time().nanos() - begunNanos < LEADER_TIMEOUTS * electionNanos
            && responses.values().stream()
                .flatMap(peer -> peer.standing().stream())
                .anyMatch(peer -> peer.hasLeader() && peer.attempt() == 0);
    boolean isAllowed = takeover.findObjection(lastResponses.values()).isEmpty();
    if (mayLoseLeader || (isAllowed && responses.values().stream().anyMatch(takeover::outranks))) {
      var _ = environment.scheduler().after(electionNanos / 2, environment.lane(), this::ask);
      return;
    }
    if (isAllowed) {
      network.describeUntilStart(takeover.describe(true).encode());
    }
    result.complete(List.copyOf(lastResponses.values()));
  }
}
