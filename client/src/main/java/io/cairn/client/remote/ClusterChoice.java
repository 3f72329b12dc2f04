// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.environment.OnLane;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Keeps a client with one cluster, although an endpoint may belong to another.
 *
 * <p>A restore or a migration changes the cluster's id. The client follows if no endpoint serves
 * its cluster, and another cluster responds at an endpoint that did, or at most of the endpoints.
 */
@OnLane("cairn-client-io")
final class ClusterChoice {
  private final long endpoints;
  private final Set<Endpoint> confirmed = new HashSet<>();
  private long clusterId;

  ClusterChoice(List<Endpoint> endpoints) {
    this.endpoints = endpoints.stream().distinct().count();
  }

  /** Whether {@code link} may be used without a look at the other endpoints. */
  boolean admits(Link link) {
    if (clusterId != 0 && link.clusterId() == clusterId) {
      confirmed.add(link.endpoint());
      return true;
    }
    return link.clusterId() == 0;
  }

  /** Whether no response of a further endpoint could change what {@link #choose} does. */
  boolean isSettled(Collection<Link> responders, Set<Endpoint> failed) {
    Set<Endpoint> heard = new HashSet<>(failed);
    responders.forEach(link -> heard.add(link.endpoint()));
    return heard.size() == endpoints
        || (clusterId == 0 && responders.stream().anyMatch(link -> hasMajority(link, responders)));
  }

  /** Takes the cluster of one of the responders, if it is evidently the one that is meant. */
  void choose(Collection<Link> responders) {
    boolean agree = responders.stream().map(Link::clusterId).distinct().count() == 1;
    responders.stream()
        .filter(link -> hasMajority(link, responders))
        .findFirst()
        .or(() ->
            responders.stream()
                .filter(link -> clusterId == 0 ? agree : confirmed.contains(link.endpoint()))
                .findFirst())
        .ifPresent(link -> clusterId = link.clusterId());
  }

  boolean hasChosen() {
    return clusterId != 0;
  }

  /** Says why {@code link} is not admitted. */
  String problem(Link link) {
    return "%s belongs to the cluster %x%s; all endpoints must belong to one cluster"
        .formatted(
            link.endpoint(),
            link.clusterId(),
            hasChosen() ? ", not to %x".formatted(clusterId) : "");
  }

  private boolean hasMajority(Link candidate, Collection<Link> responders) {
    return 2L
            * responders.stream()
                .filter(link -> link.clusterId() == candidate.clusterId())
                .map(Link::endpoint)
                .collect(Collectors.toSet())
                .size()
        > endpoints;
  }
}
