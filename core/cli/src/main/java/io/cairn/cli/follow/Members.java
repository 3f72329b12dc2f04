// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import io.cairn.operations.ToolException;
import io.cairn.spi.store.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;

/** Asks each member of one cluster by itself. One task at a time may use an instance. */
final class Members implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  private final Side cluster;
  private final Retries retries;

  /** The connections that have served in the last round, by URL. */
  private final Map<String, Side> connections = new ConcurrentSkipListMap<>();

  Members(Side cluster, Retries retries) {
    this.cluster = cluster;
    this.retries = retries;
  }

  Side cluster() {
    return cluster;
  }

  /** The connection to a member that has served in the last round. */
  Side at(Census.Serving member) {
    return Objects.requireNonNull(connections.get(member.url()));
  }

  /** One connection to each member that has served in the last round. */
  List<Side> serving() {
    Map<Long, Side> byMember = new LinkedHashMap<>();
    connections.values().forEach(member -> byMember.putIfAbsent(member.memberId(), member));
    if (byMember.isEmpty()) {
      throw new StepFailure("no member of the " + cluster.name() + " responds");
    }
    return List.copyOf(byMember.values());
  }

  /** Reads through the given URLs, and through the advertised ones of all other members. */
  Census count() throws ToolException, InterruptedException {
    List<String> given = cluster.access().urls().stream().distinct().toList();
    var direct = new Census(cluster.name(), cluster.members(), visit(given, false));
    List<Census.Sighting> all = new ArrayList<>(direct.sightings());
    requireOneCluster(all);
    for (Member member : direct.members()) {
      if (!direct.servingIds().contains(member.id())
          && given.stream().noneMatch(url -> Census.advertises(member, url))) {
        List<Census.Sighting> seen = visit(member.clientUrls(), false);
        all.addAll(
            seen.stream()
                .filter(each ->
                    each instanceof Census.Serving serving && serving.memberId() == member.id())
                .findFirst()
                .map(List::of)
                .orElse(seen));
      }
    }
    List.copyOf(connections.keySet()).stream()
        .filter(url -> all.stream().noneMatch(seen -> seen.url().equals(url)))
        .forEach(this::disconnect);
    return new Census(cluster.name(), direct.members(), all.stream().distinct().toList());
  }

  /** Tries a write at each URL of {@code earlier}. The cluster need not have a quorum. */
  Census probeAll(Census earlier) throws ToolException, InterruptedException {
    return new Census(earlier.side(), earlier.members(), visit(urls(earlier.sightings()), true));
  }

  /** Tries a write at the members that have served, and spends no time on the absent ones. */
  Census probeServing(Census earlier) throws ToolException, InterruptedException {
    List<Census.Sighting> all = new ArrayList<>(visit(urls(earlier.serving()), true));
    earlier.sightings().stream()
        .filter(seen -> !(seen instanceof Census.Serving))
        .forEach(all::add);
    return new Census(earlier.side(), cluster.members(), all);
  }

  /**
   * Returns a step that refuses a URL of another cluster as soon as it responds, before a fail-over
   * can choose it.
   */
  Retries.Action checkSilentUrls() {
    List<String> silent = new ArrayList<>(cluster.access().urls());
    silent.removeAll(connections.keySet());
    return () -> {
      retries.host().sleep(Duration.ofSeconds(1));
      try (Members own = new Members(cluster, retries)) {
        requireOneCluster(own.visit(silent, false));
        silent.removeAll(own.connections.keySet());
      }
    };
  }

  @Override
  public void close() {
    connections.keySet().forEach(this::disconnect);
  }

  private void requireOneCluster(List<Census.Sighting> sightings) throws ToolException {
    for (Census.Sighting seen : sightings) {
      if (seen instanceof Census.Foreign) {
        throw new ToolException(
            "the URLs of the %s lead to two clusters: %s is not a member of %x. Check the URLs, and that all members were restored from one file with one --initial-cluster"
                .formatted(cluster.name(), seen.url(), cluster.clusterId()));
      }
    }
  }

  private List<Census.Sighting> visit(List<String> urls, boolean triesWrite)
      throws ToolException, InterruptedException {
    List<Census.Sighting> sightings =
        Tasks.all(
            retries,
            urls.stream()
                .distinct()
                .<Retries.Step<Census.Sighting>>map(url -> () -> see(url, triesWrite))
                .toList());
    sightings.stream()
        .filter(seen -> !(seen instanceof Census.Serving))
        .forEach(seen -> disconnect(seen.url()));
    return sightings;
  }

  private Census.Sighting see(String url, boolean triesWrite)
      throws ToolException, InterruptedException {
    // A request to a member that is just being stopped would last until its timeout.
    return cluster.access().refusesConnections(url)
        ? new Census.Closed(url)
        : Tasks.first(retries, () -> ask(url, triesWrite), () -> awaitClosed(url));
  }

  private Census.Sighting awaitClosed(String url) throws InterruptedException {
    do {
      retries.host().sleep(POLL_INTERVAL);
    } while (!cluster.access().refusesConnections(url));
    return new Census.Closed(url);
  }

  private Census.Sighting ask(String url, boolean triesWrite) throws InterruptedException {
    try {
      Side member = connections.get(url);
      if (member == null) {
        member = cluster.connectMember(url);
        connections.put(url, member);
      }
      if (member.identify().clusterId() != cluster.clusterId()) {
        return new Census.Foreign(url);
      }
      boolean refusesWrites = triesWrite && member.refusesWrites();
      return new Census.Serving(url, member.memberId(), member.revision(), refusesWrites);
    } catch (StepFailure | ToolException e) {
      return new Census.Unknown(url, String.valueOf(e.getMessage()));
    }
  }

  private void disconnect(String url) {
    Side member = connections.remove(url);
    if (member != null) {
      member.close();
    }
  }

  private static List<String> urls(List<? extends Census.Sighting> sightings) {
    return sightings.stream().map(Census.Sighting::url).toList();
  }
}
