// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.kernel.request.StoreFutures;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.store.Member;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The result of asking several peer URLs for their cluster description.
 *
 * @param descriptions the responses, by URL
 * @param failures the error for each URL that gave no valid response
 */
public record Survey(Map<String, ClusterDescription> descriptions, Map<String, String> failures) {
  /** The timeout of a request, including the time to connect and complete the TLS handshake. */
  public static long timeoutNanos(long electionNanos) {
    return 2 * electionNanos + TimeUnit.SECONDS.toNanos(1);
  }

  /**
   * Requests the cluster description from all URLs concurrently. The returned future never fails.
   */
  public static CompletableFuture<Survey> of(
      PeerNetwork network, Collection<String> urls, long timeoutNanos) {
    return of(network, urls, timeoutNanos, _ -> {});
  }

  /** Also passes each response to {@code observer}, as soon as it arrives. */
  public static CompletableFuture<Survey> of(
      PeerNetwork network,
      Collection<String> urls,
      long timeoutNanos,
      Consumer<ClusterDescription> observer) {
    Survey survey = new Survey(new ConcurrentSkipListMap<>(), new ConcurrentSkipListMap<>());
    return CompletableFuture.allOf(
            urls.stream()
                .map(url -> survey.ask(network, url, timeoutNanos, observer))
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> survey);
  }

  /**
   * Asks each connected member in {@code members} for its join mode. The result maps member IDs to
   * modes, and omits members that do not respond.
   */
  static CompletableFuture<Map<Long, JoinMode>> ofModes(
      PeerNetwork network, long clusterId, List<Member> members, long electionNanos) {
    List<String> urls =
        members.stream()
            .filter(member -> network.connectedNanos(member.id()) != PeerNetwork.DISCONNECTED)
            .flatMap(member -> member.peerUrls().stream())
            .toList();
    return of(network, urls, timeoutNanos(electionNanos))
        .thenApply(survey -> {
          Map<Long, JoinMode> modes = new TreeMap<>();
          survey.descriptions().values().stream()
              .filter(description -> description.clusterId() == clusterId)
              .forEach(description -> modes.put(description.memberId(), description.joinMode()));
          return modes;
        });
  }

  private CompletableFuture<?> ask(
      PeerNetwork network, String url, long timeoutNanos, Consumer<ClusterDescription> observer) {
    return network
        .ask(url, timeoutNanos)
        .thenApply(ClusterDescription::decode)
        .thenAccept(description -> {
          descriptions.put(url, description);
          observer.accept(description);
        })
        .exceptionally(failure -> {
          failed(url, failure);
          return null;
        })
        .toCompletableFuture();
  }

  /** Records that a request to {@code url} has failed. */
  void failed(String url, Throwable failure) {
    failures.put(url, String.valueOf(StoreFutures.cause(failure).getMessage()));
  }

  /** The URLs whose responses meet {@code condition}. */
  List<String> findUrls(Predicate<ClusterDescription> condition) {
    return descriptions.keySet().stream()
        .filter(url -> condition.test(descriptions.get(url)))
        .toList();
  }

  /**
   * Returns the responses from members that already know their cluster's membership, keyed by URL.
   */
  public Map<String, ClusterDescription> running() {
    Map<String, ClusterDescription> running = new TreeMap<>(descriptions);
    running.values().removeIf(description -> description.membership().members().isEmpty());
    return running;
  }
}
