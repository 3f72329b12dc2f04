// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.availability.AvailabilityMonitor;
import io.cairn.kernel.peer.PeerCalls;
import io.cairn.kernel.peer.PeerResponse;
import io.cairn.kernel.request.Availability;
import io.cairn.kernel.request.WaitingRequests;
import io.cairn.kernel.virtual.LocalNetwork;
import io.cairn.kernel.virtual.MobileCall;
import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.store.Caller;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader with an unapplied entry keeps its office and its writes, unless it does no work. */
final class BusyLeaderTest {
  private final LocalNetwork network = new LocalNetwork();
  private final LeaseWorld world = new LeaseWorld(1, network);
  private final CompletableFuture<Void> write = new CompletableFuture<>();
  private long servingPeer;
  private boolean works;
  private long work;
  private final AvailabilityMonitor monitor =
      new AvailabilityMonitor(
          world.context,
          new PeerCalls(world.network),
          () -> works ? ++work : work,
          () -> Long.MAX_VALUE);

  @BeforeEach
  void lead() {
    for (long peer : List.of(2L, 3L)) {
      new PeerCalls(network.join(peer, LeaseWorld.url(peer)))
          .serve(_ ->
              CompletableFuture.completedFuture(
                  new PeerResponse.Serving(peer == servingPeer, false, false, 0)));
      world.network.reach(peer, List.of(LeaseWorld.url(peer)));
    }
    world.configuration = new Configuration(List.of(1L, 2L, 3L), List.of());
    world.lead(2);
    world.committedAhead = 1;
    world
        .memberStatus
        .waiting()
        .add(
            WaitingRequests.Kind.WRITE,
            new Caller(null, null, false, false, new MobileCall()),
            write);
    monitor.start();
  }

  @Test
  void longCommandIsNoSicknessEvenIfAPeerFinishesFirst() {
    monitor.enableRedirects();
    works = true;
    world.time.passMillis(600_000);
    assertThat(world.memberStatus.availability()).isEqualTo(Availability.FULL);

    servingPeer = 3;
    world.time.passMillis(60_000);

    assertThat(world.memberStatus.availability().isServing()).isTrue();
    assertThat(world.successors).isEmpty();
    assertThat(write).isNotDone();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void stuckLeaderHandsOverOnlyToAMemberThatServes(boolean redirects) {
    if (redirects) {
      monitor.enableRedirects();
    }
    world.time.passMillis(20_000);
    assertThat(world.successors).isEmpty();

    servingPeer = 3;
    world.time.passMillis(3_500);

    assertThat(world.successors).containsOnly(3L);
  }

  @Test
  void stuckMemberGivesUpAWriteOnlyAfterTheRequestTimeout() {
    monitor.enableRedirects();
    servingPeer = 3;

    world.time.passMillis(7_000);
    assertThat(world.memberStatus.availability().isServing()).isFalse();
    assertThat(write).isNotDone();

    world.time.passMillis(2_000);
    assertThat(write).isCompletedExceptionally();
  }

  @Test
  void readBehindAnOverdueOneHasATimeoutOfItsOwn() {
    monitor.enableRedirects();
    servingPeer = 3;
    var first = world.context.barrier().pass(Caller.LOCAL);
    world.time.passMillis(1_000);
    var second = world.context.barrier().pass(Caller.LOCAL);

    world.time.passMillis(13_000);
    assertThat(first).isCompletedExceptionally();
    assertThat(second).isNotDone();

    world.time.passMillis(3_000);
    assertThat(second).isCompletedExceptionally();
  }
}
