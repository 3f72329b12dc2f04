// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.peer.PeerRequest;
import io.cairn.kernel.peer.PeerResponse;
import io.cairn.kernel.virtual.MobileCall;
import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.store.Caller;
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
  private static final Caller GO_CLIENT = new Caller(null, null, true, false, new MobileCall());

  private final MonitoredMember member = new MonitoredMember();
  private final LeaseWorld world = member.world;
  private final Map<Long, PeerResponse.Serving> reports = member.reports;

  @BeforeEach
  void lead() {
    world.lead(TERM);
    world.grant(1, 10);
    member.delayLog(3_600_000);
  }

  @Test
  void renewalThatArrivesInTimeSucceedsAfterOneRoundTrip() {
    member.roundTripMillis = 2_000;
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
        Objects.requireNonNull(member.peers.get(sender))
            .ask(1, new PeerRequest.KeepAlive(1, sender, term), 1_000_000_000);
    world.time.run();
    return response.toCompletableFuture();
  }

  @Test
  void pollConfirmsNoRenewalThatArrivedAfterItBegan() {
    member.roundTripMillis = 2_000;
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
    member.roundTripMillis = millis;
    reports.put(2L, new PeerResponse.Serving(true, false, true, TERM + 1));
    world.follow(TERM + 1, 2);
    world.time.passMillis(millis + 2_000L);
    var renewal = world.leases.keepAlive(GO_CLIENT, 1);
    world.time.passMillis(millis + 1L);
    assertThat(renewal).isCompleted();
    reports.clear();
    world.time.passMillis(millis + 1_000L);
    assertThat(world.memberStatus.availability().renews()).isFalse();
  }

  private void vouch(long peer, long term) {
    reports.put(peer, new PeerResponse.Serving(false, false, false, term));
  }
}
