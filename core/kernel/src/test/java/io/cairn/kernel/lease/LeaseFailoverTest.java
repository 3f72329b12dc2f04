// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import io.cairn.kernel.command.Command;
import io.cairn.kernel.peer.LeaderForwarder;
import io.cairn.kernel.virtual.LocalNetwork;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.LeaseService.KeptAlive;
import io.cairn.spi.store.LeaseService.TimeToLive;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which lease state survives a leader change. Each member has its own virtual clock. */
final class LeaseFailoverTest {
  private final LocalNetwork peers = new LocalNetwork();
  private final LeaseWorld first = new LeaseWorld(2, peers);
  private final LeaseWorld second = new LeaseWorld(3, peers);

  @BeforeEach
  void firstLeads() {
    first.network.reach(3, List.of(LeaseWorld.url(3)));
    second.network.reach(2, List.of(LeaseWorld.url(2)));
    first.leases.start();
    second.leases.start();
    first.lead(2);
    second.follow(2, 2);
  }

  @Test
  void keepAliveAskedAtAFollowerRenewsAtTheLeader() {
    grantEverywhere(1, 10);

    for (int i = 0; i < 5; i++) {
      first.passMillisAndApply(9_000);
      KeptAlive kept = renewAtFollower(1);
      assertThat(kept.ttlSeconds()).isEqualTo(10);
      assertThat(kept.header().memberId()).isEqualTo(3);
    }

    assertThat(first.registry.exists(1)).isTrue();
    assertThat(first.proposed).containsOnly(new Command.LeaseGrant(1, 10));
  }

  /** Members do not send each other a lease's keys, because the keys may not fit in one message. */
  @Test
  void followerReportsRemainingTimeFromLeaderAndKeysFromItself() {
    grantEverywhere(1, 10);
    second.attach(1, "k");
    first.passMillisAndApply(4_000);

    TimeToLive found = timeToLiveAtFollower(1);

    assertThat(found.ttlSeconds()).isBetween(5L, 6L);
    assertThat(found.grantedTtlSeconds()).isEqualTo(10);
    assertThat(found.keys()).containsExactly(Bytes.utf8("k"));
    assertThat(timeToLiveAtFollower(99).ttlSeconds()).isEqualTo(-1);
    assertThat(renewAtFollower(99).ttlSeconds()).isZero();
  }

  @Test
  void keepAliveDoesNotWaitForASilentFormerLeader() {
    grantEverywhere(1, 10);
    first.network.respond((_, _) -> new CompletableFuture<>());
    CompletableFuture<KeptAlive> renewal = second.keepAlive(1);

    second.lead(3);
    second.time.passMillis(LeaderForwarder.PAUSE_MILLIS);

    assertThat(renewal).isCompletedWithValueMatching(kept -> kept.ttlSeconds() == 10);
  }

  @Test
  void newLeaderRestartsLeasesPlusElectionTimeout() {
    grantEverywhere(1, 10);
    first.passMillisAndApply(9_000);
    first.follow(3, 3);
    second.lead(3);

    second.passMillisAndApply(10_900);
    assertThat(second.registry.exists(1)).isTrue();
    second.passMillisAndApply(1_000);

    assertThat(second.registry.exists(1)).isFalse();
    assertThat(second.proposed).contains(new Command.LeaseRevoke(1, 3, 1));
  }

  @Test
  void renewalByFormerLeaderHoldsUnderNextLeader() {
    grantEverywhere(1, 10);
    first.passMillisAndApply(9_000);
    assertThat(first.keepAlive(1)).isCompletedWithValueMatching(kept -> kept.ttlSeconds() == 10);
    first.follow(3, 3);
    second.lead(3);

    second.passMillisAndApply(10_000);

    assertThat(second.registry.exists(1)).isTrue();
  }

  @Test
  void keepAliveFollowsTheLeadershipWhenItMovesMeanwhile() {
    grantEverywhere(1, 10);
    first.follow(3, 0);
    CompletableFuture<KeptAlive> renewal = second.keepAlive(1);
    second.time.passMillis(LeaderForwarder.PAUSE_MILLIS);
    assertThat(renewal).isNotDone();

    second.lead(3);
    second.time.passMillis(LeaderForwarder.PAUSE_MILLIS);

    assertThat(renewal).isCompletedWithValueMatching(kept -> kept.ttlSeconds() == 10);
  }

  @Test
  void leaderThatDoesNotAnswerIsAskedUntilTheRequestTimeout() {
    grantEverywhere(1, 10);
    peers.leave(LeaseWorld.url(2));

    CompletableFuture<KeptAlive> renewal = second.keepAlive(1);
    second.time.passMillis(6_900);
    assertThat(renewal).isNotDone();
    second.time.passMillis(200);

    assertThat(renewal)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .havingCause()
        .asInstanceOf(type(StoreException.class))
        .extracting(StoreException::reason)
        .isEqualTo(new Reason.TimedOut(Reason.TimedOut.Cause.NONE));
  }

  @Test
  void revokeDecidedByTheFormerLeaderHasNoEffectInTheNextTerm() {
    first.appliesAtOnce = false;
    grantEverywhere(1, 2);
    first.apply();
    first.time.passMillis(3_000);
    assertThat(first.proposed.getLast()).isEqualTo(new Command.LeaseRevoke(1, 2, 1));
    first.follow(3, 3);
    second.lead(3);

    // The decision of the former leader enters the log in the next term.
    first.memberStatus.leadership(new Leadership(3, 3, false));
    first.apply();

    assertThat(first.registry.exists(1)).isTrue();
    assertThat(second.done(second.leases.keepAlive(Caller.LOCAL, 1)).ttlSeconds()).isEqualTo(2);
  }

  @Test
  void remainingTimeOfLongLeaseIsCheckpointed() {
    grantEverywhere(1, 1000);
    grantEverywhere(2, 200);

    first.passMillisAndApply(300_000);
    assertThat(first.proposed.getLast())
        .isEqualTo(
            new Command.LeaseCheckpoint(
                List.of(new Command.LeaseCheckpoint.Remaining(1, 701)), 2, 1));
    second.registry.checkpoint(1, 701, second.mutations);
    first.follow(3, 3);
    second.lead(3);

    second.passMillisAndApply(701_000);
    assertThat(second.registry.exists(1)).isTrue();
    second.passMillisAndApply(2_000);
    assertThat(second.registry.exists(1)).isFalse();
  }

  @Test
  void renewalIsConfirmedAfterCheckpointIsReverted() {
    grantEverywhere(1, 1000);
    first.passMillisAndApply(300_000);
    first.appliesAtOnce = false;

    CompletableFuture<KeptAlive> renewal = first.keepAlive(1);
    first.time.run();
    assertThat(renewal).isNotDone();
    assertThat(first.proposed.getLast())
        .isEqualTo(
            new Command.LeaseCheckpoint(List.of(new Command.LeaseCheckpoint.Remaining(1, 0))));
    first.apply();

    assertThat(renewal).isCompletedWithValueMatching(kept -> kept.ttlSeconds() == 1000);
    assertThat(first.registry.findLease(1)).isEqualTo(new LeaseRegistry.Lease(1, 1000, 0, 1));
  }

  @Test
  void renewalIsRepeatedIfTheLeaderChangesBeforeTheRevert() {
    grantEverywhere(1, 1000);
    first.passMillisAndApply(300_000);
    first.appliesAtOnce = false;
    CompletableFuture<KeptAlive> renewal = first.keepAlive(1);

    first.follow(3, 0);
    first.lead(4);
    first.apply();
    first.passMillisAndApply(100);

    assertThat(renewal).isCompleted();
    assertThat(first.timeToLive(1).ttlSeconds()).isGreaterThanOrEqualTo(999);
  }

  @Test
  void lateRevertDoesNotHideTheNextCheckpoint() {
    grantEverywhere(1, 1000);
    first.passMillisAndApply(597_000);
    first.appliesAtOnce = false;
    CompletableFuture<KeptAlive> earlier = first.keepAlive(1);
    first.time.passMillis(3_000);
    first.applyOne();
    assertThat(earlier).isCompleted();

    CompletableFuture<KeptAlive> renewal = first.keepAlive(1);
    assertThat(renewal).isNotDone();
    assertThat(((Command.LeaseCheckpoint) first.proposed.getLast()).decidedInTerm())
        .as("the revert waits for the checkpoint")
        .isPositive();
    first.apply();

    assertThat(renewal).isCompleted();
    assertThat(first.registry.findLease(1)).isEqualTo(new LeaseRegistry.Lease(1, 1000, 0, 1));
    assertThat(first.keepAlive(1)).as("a renewal without a checkpoint").isCompleted();
  }

  /**
   * Renews a lease at the second member, which forwards the request to the first. The first member
   * is the leader and has its own lanes.
   */
  private TimeToLive timeToLiveAtFollower(long id) {
    var asked = second.leases.timeToLive(Caller.LOCAL, id, true);
    first.time.run();
    return second.done(asked);
  }

  private KeptAlive renewAtFollower(long id) {
    CompletableFuture<KeptAlive> renewal = second.keepAlive(id);
    first.time.run();
    return second.done(renewal);
  }

  private void grantEverywhere(long id, long ttl) {
    var granted = first.leases.grant(Caller.LOCAL, id, ttl).toCompletableFuture();
    first.time.run();
    first.apply();
    first.time.run();
    try {
      assertThat(granted.join().id()).isEqualTo(id);
    } catch (CompletionException e) {
      throw new AssertionError(e);
    }
    second.registry.grant(id, ttl, first.grants(), second.mutations);
  }
}
