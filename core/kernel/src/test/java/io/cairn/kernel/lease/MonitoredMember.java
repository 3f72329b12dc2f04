// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.lease;

import io.cairn.kernel.availability.AvailabilityMonitor;
import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerRequest;
import io.cairn.kernel.peer.PeerResponse;
import io.cairn.kernel.request.Availability;
import io.cairn.kernel.virtual.LocalNetwork;
import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.plugin.HealthCheck;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Member 1 with its monitor, among the voters 2 and 3. The test plays consensus and the peers. */
public final class MonitoredMember {
  private final LocalNetwork network = new LocalNetwork();
  final LeaseWorld world = new LeaseWorld(1, network);
  final Map<Long, PeerCalls> peers = new HashMap<>();

  /** What the peers report. The others are silent. */
  public final Map<Long, PeerResponse.Serving> reports = new HashMap<>();

  /** The targets of the member's transfers, and the terms whose leader it has distrusted. */
  public final List<Long> successors = world.successors;

  public final List<Long> distrusted = world.distrusted;
  public final List<String> logged = world.logged;
  public final HealthCheck check;

  /** The round trip on the kernel's connections. */
  public long roundTripMillis = 1;

  public long loggedIndex = Long.MAX_VALUE;
  public boolean isInLongCommand;
  private long work;

  public MonitoredMember() {
    for (long peer : List.of(2L, 3L, 4L, 5L, 6L)) {
      var endpoint = network.join(peer, LeaseWorld.url(peer));
      endpoint.reach(1, List.of(LeaseWorld.url(1)));
      var calls = new PeerCalls(endpoint);
      peers.put(peer, calls);
      calls.serve(request -> respond(peer, request));
      world.network.reach(peer, List.of(LeaseWorld.url(peer)));
    }
    world.configuration = new Configuration(List.of(1L, 2L, 3L), List.of());
    var monitor =
        new AvailabilityMonitor(
            world.context,
            new PeerCalls(world.network),
            () -> isInLongCommand ? ++work : work,
            () -> loggedIndex);
    monitor.start();
    check = monitor.enableRedirects();
  }

  public void lead(long term) {
    world.lead(term);
  }

  public void follow(long term, long leader) {
    world.follow(term, leader);
  }

  /** Applies this member's own removal. */
  public void remove() {
    world.configuration = new Configuration(List.of(2L, 3L), List.of());
  }

  /** Sets how long a read index takes, whose messages queue behind log entries. */
  public void delayLog(long millis) {
    world.readIndexMillis = millis;
  }

  /** Commits an entry that the member does not apply. */
  public void stopApplying() {
    world.committedAhead = 1;
  }

  /** Applies the entry that {@link #stopApplying} has held back. */
  public void resumeApplying() {
    world.committedAhead = 0;
    world.publish(world.memberStatus.leadership().term());
  }

  /** Lets time pass, and returns the member's availability. */
  public Availability after(long millis) {
    world.time.passMillis(millis);
    return world.memberStatus.availability();
  }

  private CompletableFuture<PeerResponse> respond(long peer, PeerRequest request) {
    CompletableFuture<PeerResponse> response = new CompletableFuture<>();
    PeerResponse report = reports.get(peer);
    if (report != null) {
      PeerResponse content =
          request instanceof PeerRequest.KeepAlive ? new PeerResponse.KeptAlive(10) : report;
      world.time.after(
          roundTripMillis * 1_000_000,
          world.context.background(),
          () -> response.complete(content));
    }
    return response;
  }
}
