// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.availability.AvailabilityMonitor;
import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerRequest;
import io.cairn.kernel.peer.PeerResponse;
import io.cairn.kernel.virtual.LocalNetwork;
import io.cairn.kernel.virtual.MobileCall;
import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Leases are renewed while the messages of consensus are held up, and the kernel's are slow. */
final class SlowLinksTest {
  private static final long TERM = 2;
  private static final long LOWEST = -1;
  private static final Caller GO_CLIENT = new Caller(null, null, true, false, new MobileCall());
  private static final PeerResponse.Serving WAITING =
      new PeerResponse.Serving(false, true, false, TERM + 1);

  private final LocalNetwork network = new LocalNetwork();
  private final LeaseWorld world = new LeaseWorld(1, network);

  /** What the peers report. The others are silent. */
  private final Map<Long, PeerResponse.Serving> reports = new HashMap<>();

  private final Map<Long, PeerCalls> peers = new HashMap<>();
  private long roundTripMillis = 1;

  @BeforeEach
  void lead() {
    for (long peer : List.of(LOWEST, 2L, 3L, 4L, 5L, 6L)) {
      var endpoint = network.join(peer, LeaseWorld.url(peer));
      endpoint.reach(1, List.of(LeaseWorld.url(1)));
      var calls = new PeerCalls(endpoint);
      peers.put(peer, calls);
      calls.serve(request -> respond(peer, request));
      world.network.reach(peer, List.of(LeaseWorld.url(peer)));
    }
    world.configuration = new Configuration(List.of(1L, 2L, 3L), List.of());
    world.lead(TERM);
    world.grant(1, 10);
    world.delaysReadIndex = true;
    var monitor =
        new AvailabilityMonitor(
            world.context, new PeerCalls(world.network), () -> 0, () -> Long.MAX_VALUE);
    monitor.start();
    monitor.enableRedirects();
  }

  @Test
  void renewalThatArrivesInTimeSucceedsAfterOneRoundTrip() {
    roundTripMillis = 2_000;
    vouch(2, TERM);
    world.time.passMillis(9_500);
    var renewal = world.keepAlive(1);
    world.time.passMillis(2_300);
    assertThat(renewal).isCompletedWithValueMatching(kept -> kept.ttlSeconds() == 10);
  }

  @Test
  void leaderServesReadsThatCoverAllCommits() {
    vouch(2, TERM);
    world.time.passMillis(1_000);
    world.committedAhead = 1;
    var read = world.context.barrier().pass(Caller.LOCAL);
    world.time.passMillis(300);
    assertThat(read).isNotDone();
    world.publish(TERM);
    world.time.run();
    assertThat(read).isCompleted();
  }

  @Test
  void leaderWithoutAnEntryOfItsTermServesNoRead() {
    vouch(2, TERM + 1);
    world.memberStatus.leadership(new Leadership(TERM + 1, 1, true));
    world.time.passMillis(1_000);
    var read = world.context.barrier().pass(Caller.LOCAL);
    world.time.passMillis(2_000);
    assertThat(read).isNotDone();
  }

  @Test
  void onlyAMajorityOfTheVotersInTheSameTermConfirms() {
    world.configuration = new Configuration(List.of(1L, 2L, 3L, 4L, 5L), List.of(6L));
    vouch(2, TERM);
    vouch(3, TERM + 1);
    vouch(4, 0);
    vouch(6, TERM);
    var unconfirmed = world.keepAlive(1);
    world.time.passMillis(2_000);
    assertThat(unconfirmed).isNotDone();
    vouch(5, TERM);
    var confirmed = world.keepAlive(1);
    world.time.passMillis(300);
    assertThat(confirmed).isCompleted();
  }

  @Test
  void forwardingVoterOfTheSameTermCompletesTheMajority() {
    assertThat(forward(2, TERM)).isCompleted();
    assertThat(forward(2, TERM + 1)).isNotDone();
    assertThat(forward(2, 0)).isNotDone();
    assertThat(forward(6, TERM)).isNotDone();
    world.configuration = new Configuration(List.of(1L, 2L, 3L, 4L), List.of());
    assertThat(forward(2, TERM)).isNotDone();
  }

  private CompletableFuture<PeerResponse> forward(long sender, long term) {
    var response =
        Objects.requireNonNull(peers.get(sender))
            .ask(1, new PeerRequest.KeepAlive(1, sender, term), 1_000_000_000);
    world.time.run();
    return response.toCompletableFuture();
  }

  @Test
  void pollConfirmsNoRenewalThatArrivedAfterItBegan() {
    roundTripMillis = 2_000;
    vouch(2, TERM);
    var first = world.keepAlive(1);
    world.time.passMillis(1_000);
    vouch(2, TERM + 1);
    var second = world.keepAlive(1);
    world.time.passMillis(4_000);
    assertThat(first).isCompleted();
    assertThat(second).isNotDone();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 700, 2_000, 4_000})
  void followerKeepsRenewalsOnASlowLinkAndSendsThemAwayFromABrokenOne(int millis) {
    roundTripMillis = millis;
    reports.put(2L, new PeerResponse.Serving(true, false, true, TERM + 1));
    world.follow(TERM + 1, 2);
    world.time.passMillis(millis + 2_000L);
    var renewal = world.leases.keepAlive(GO_CLIENT, 1);
    world.time.passMillis(millis + 1L);
    assertThat(renewal).isCompleted();
    reports.clear();
    world.time.passMillis(3L * millis + 1_000);
    assertThat(world.memberStatus.availability().renews()).isFalse();
  }

  @Test
  void memberThatHearsNoLeaderRenewsAtOneThatItReaches() {
    List<Reason> ends = new ArrayList<>();
    reports.put(3L, new PeerResponse.Serving(true, false, true, TERM + 1));
    world.follow(TERM, 0);
    world.time.passMillis(10_000);
    try (var stream = world.leases.open(GO_CLIENT, ends::add)) {
      var renewal = stream.keepAlive(1);
      world.time.passMillis(10_000);
      assertThat(renewal).isCompleted();
      assertThat(ends).isEmpty();
      reports.clear();
      world.time.passMillis(4_000);
      assertThat(ends).contains(new Reason.NoLeader());
    }
  }

  @Test
  void leaderGivesWayOnlyIfItsOwnLinksAreTheSlowOnes() {
    var wellConnected = new PeerResponse.Serving(false, true, false, TERM);
    reports.put(3L, wellConnected);
    world.time.passMillis(20_000);
    roundTripMillis = 1_500;
    vouch(3, TERM);
    world.time.passMillis(20_000);
    assertThat(world.successors).isEmpty();

    reports.put(3L, wellConnected);
    world.time.passMillis(3_000);
    assertThat(world.successors).containsExactly(3L);
    world.time.passMillis(5_000);
    assertThat(world.successors).hasSize(2);

    world.lead(TERM + 2);
    world.time.passMillis(55_000);
    assertThat(world.successors).hasSize(2);
    world.time.passMillis(5_000);
    assertThat(world.successors).hasSize(3);
  }

  @Test
  void followerReplacesALeaderOnlyIfItHoldsUpAMajority() {
    world.follow(TERM + 1, 2);
    vouch(2, TERM + 1);
    reports.put(3L, WAITING);
    world.time.passMillis(20_000);
    assertThat(world.campaigns).as("the leader's links are quick").isEmpty();

    reports.put(3L, new PeerResponse.Serving(true, true, false, TERM + 1));
    reports.remove(2L);
    world.time.passMillis(20_000);
    assertThat(world.campaigns).as("the leader serves the other follower").isEmpty();

    vouch(3, TERM + 1);
    world.time.passMillis(20_000);
    assertThat(world.campaigns).as("the other follower is not well connected").isEmpty();

    reports.put(3L, WAITING);
    world.time.passMillis(1_900);
    assertThat(world.campaigns).isEmpty();
    world.time.passMillis(55_000);
    assertThat(world.campaigns).containsExactly(TERM + 1);
    world.time.passMillis(10_000);
    assertThat(world.campaigns).hasSize(2);
  }

  @Test
  void onlyOneOfTheWaitingFollowersCampaigns() {
    world.configuration = new Configuration(List.of(LOWEST, 1L, 2L), List.of());
    world.follow(TERM + 1, 2);
    reports.put(LOWEST, WAITING);
    world.time.passMillis(20_000);
    assertThat(world.campaigns).isEmpty();

    world.configuration = new Configuration(List.of(1L, 2L, 3L), List.of());
    reports.put(3L, WAITING);
    world.time.passMillis(20_000);
    assertThat(world.campaigns).as("it rests after the other's attempt").isEmpty();
    world.time.passMillis(30_000);
    assertThat(world.campaigns).hasSize(1);
  }

  private void vouch(long peer, long term) {
    reports.put(peer, new PeerResponse.Serving(false, false, false, term));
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
