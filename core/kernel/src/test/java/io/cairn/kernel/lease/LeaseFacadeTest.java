// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import io.cairn.kernel.admission.MemoryAdmission;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.peer.LeaderForwarder;
import io.cairn.kernel.request.Availability;
import io.cairn.kernel.virtual.MobileCall;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.LeaseService.KeptAlive;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.virtualtime.Scrape;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests lease requests and lease expiry in virtual time. */
final class LeaseFacadeTest {
  private final LeaseWorld world = new LeaseWorld();

  @BeforeEach
  void startAsLeader() {
    world.leases.start();
    world.lead(2);
  }

  @Test
  void shortTimeToLiveIsRaisedToTheMinimum() {
    assertThat(world.grant(1, 0).ttlSeconds()).isEqualTo(2);
    assertThat(world.grant(2, -8).ttlSeconds()).isEqualTo(2);
    assertThat(world.grant(3, 3).ttlSeconds()).isEqualTo(3);
    assertThat(LeaseFacade.minTtlSeconds(1000)).isEqualTo(2);
    assertThat(LeaseFacade.minTtlSeconds(100)).isEqualTo(1);
    assertThat(LeaseFacade.minTtlSeconds(2000)).isEqualTo(3);
  }

  @Test
  void leasesBeyondTheMemoryForThemAreRefused() {
    for (int id = 1; id <= MemoryAdmission.LEASES_MIN; id++) {
      world.registry.grant(id, 60, id, new ArrayList<>());
    }

    var granted = world.leases.grant(Caller.LOCAL, 0, 60).toCompletableFuture();

    assertThat(reasonOf(granted)).isEqualTo(new Reason.TooManyLeases());
    world.registry.revoke(1, new ArrayList<>());
    assertThat(world.grant(1, 60).ttlSeconds()).isEqualTo(60);
  }

  @Test
  void generatedIdsArePositiveDistinctAndContainMember() {
    HashSet<Long> ids = new HashSet<>();
    for (int i = 0; i < 1000; i++) {
      ids.add(world.grant(0, 60).id());
    }

    assertThat(ids).hasSize(1000).allMatch(id -> id > 0 && id >>> 48 == 2);
  }

  @Test
  void unrenewedLeaseExpiresAfterItsTtl() {
    world.grant(1, 10);

    world.passMillisAndApply(10_000);
    assertThat(world.registry.exists(1)).isTrue();
    world.passMillisAndApply(LeaseExpiry.PASS_MILLIS + 1);

    assertThat(world.registry.exists(1)).isFalse();
    assertThat(world.proposed).contains(new Command.LeaseRevoke(1, 2, 1));
  }

  @Test
  void renewedLeaseDoesNotExpire() {
    world.grant(1, 10);

    for (int i = 0; i < 10; i++) {
      world.passMillisAndApply(9_000);
      assertThat(world.keepAlive(1)).isCompletedWithValueMatching(kept -> kept.ttlSeconds() == 10);
    }

    assertThat(world.registry.exists(1)).isTrue();
  }

  @Test
  void largestTimeToLiveDoesNotOverflow() {
    world.grant(1, LeaseRegistry.TTL_SECONDS_MAX);

    world.passMillisAndApply(3_600_000);

    assertThat(world.timeToLive(1).ttlSeconds())
        .isBetween(LeaseRegistry.TTL_SECONDS_MAX - 3601, LeaseRegistry.TTL_SECONDS_MAX - 3599);
  }

  @Test
  void renewalOfAnUnknownLeaseSaysZero() {
    KeptAlive kept = world.done(world.leases.keepAlive(Caller.LOCAL, 99));

    assertThat(kept.id()).isEqualTo(99);
    assertThat(kept.ttlSeconds()).isZero();
    assertThat(kept.header().revision()).isEqualTo(7);
  }

  @Test
  void renewalWaitsWhileARevokeIsUnderWay() {
    world.grant(1, 2);
    world.appliesAtOnce = false;
    world.time.passMillis(3_000);
    assertThat(world.proposed.getLast()).isEqualTo(new Command.LeaseRevoke(1, 2, 1));

    CompletableFuture<KeptAlive> renewal = world.keepAlive(1);
    world.time.run();
    assertThat(renewal).isNotDone();
    world.apply();

    assertThat(renewal).isCompletedWithValueMatching(kept -> kept.ttlSeconds() == 0);
  }

  @Test
  void renewalWaitingForRevokeIsRetriedInNextTerm() {
    world.grant(1, 2);
    world.appliesAtOnce = false;
    world.time.passMillis(3_000);
    CompletableFuture<KeptAlive> renewal = world.keepAlive(1);

    world.follow(3, 0);
    world.lead(4);
    world.apply();
    world.time.passMillis(LeaderForwarder.PAUSE_MILLIS);

    assertThat(world.registry.exists(1)).as("the revoke was decided in another term").isTrue();
    assertThat(renewal).isCompletedWithValueMatching(kept -> kept.ttlSeconds() == 2);
  }

  @Test
  void newLeaderExtendsEveryLeaseByElectionTimeout() {
    world.grant(1, 10);
    world.passMillisAndApply(9_000);

    world.follow(3, 0);
    world.lead(4);

    assertThat(world.timeToLive(1).ttlSeconds()).isEqualTo(11);
    world.passMillisAndApply(11_000);
    assertThat(world.registry.exists(1)).isTrue();
    world.passMillisAndApply(1_000);
    assertThat(world.registry.exists(1)).isFalse();
  }

  @Test
  void renewalWaitsForAppliedEntryOfOwnTerm() {
    world.grant(1, 10);
    world.follow(3, 0);

    world.memberStatus.leadership(new Leadership(4, 2, true));
    CompletableFuture<KeptAlive> renewal = world.keepAlive(1);
    world.time.passMillis(500);
    assertThat(renewal).isNotDone();
    world.publish(4);
    world.time.passMillis(LeaderForwarder.PAUSE_MILLIS);

    assertThat(renewal).isCompletedWithValueMatching(kept -> kept.ttlSeconds() == 10);
  }

  @Test
  void renewalFailsWithoutConfirmedLeadership() {
    world.grant(1, 60);
    assertThat(world.keepAlive(1)).isCompleted();
    // Another member may now be the leader, even though this member's clock has not advanced since
    // its last confirmation.
    world.confirmsLeadership = false;

    assertThat(reasonOf(world.keepAlive(1))).isEqualTo(new Reason.NotPrimaryLessor());
  }

  @Test
  void renewalWithoutALeaderIsRefusedAfterTheRequestTimeout() {
    world.follow(3, 0);

    CompletableFuture<KeptAlive> renewal = world.keepAlive(1);
    world.time.passMillis(6_999);
    assertThat(renewal).isNotDone();
    world.time.passMillis(100);

    assertThat(reasonOf(renewal)).isEqualTo(new Reason.NoLeader());
  }

  @Test
  void timeToLiveWaitsForCommittedGrant() {
    world.grant(1, 60);
    world.committedAhead = 1;

    var asked = world.leases.timeToLive(Caller.LOCAL, 1, false).toCompletableFuture();
    var served = world.leases.timeToLive(Caller.LOCAL, 1, false).toCompletableFuture();
    world.time.passMillis(999);
    assertThat(asked).isNotDone();
    world.time.passMillis(1);

    assertThat(reasonOf(asked)).isEqualTo(new Reason.TimedOut(Reason.TimedOut.Cause.APPLIED_INDEX));
    assertThat(served).isDone();
    var later = world.leases.timeToLive(Caller.LOCAL, 1, false).toCompletableFuture();
    world.publish(2);
    assertThat(world.done(later).ttlSeconds()).isEqualTo(59);
  }

  @Test
  void leaderThatNoMajorityConfirmsDoesNotCallALeaseExpired() {
    world.confirmsLeadership = false;

    var asked = world.leases.timeToLive(Caller.LOCAL, 1, false).toCompletableFuture();
    world.time.run();

    assertThat(reasonOf(asked)).isEqualTo(new Reason.NotPrimaryLessor());
  }

  @Test
  void memberThatLagsListsLeasesAfterItHasCaughtUp() {
    world.follow(3, 9);
    world.committedAhead = 1;

    var listed = world.leases.list(Caller.LOCAL);
    world.time.run();
    world.registry.grant(1, 60, 1, new ArrayList<>());
    world.publish(3);

    assertThat(world.done(listed).ids()).containsExactly(1L);
  }

  @Test
  void timeToLiveReportsRemainingGrantedAndKeys() {
    world.grant(1, 60);
    world.attach(1, "k");
    world.time.passMillis(10_500);

    assertThat(world.timeToLive(1).ttlSeconds()).isEqualTo(49);
    assertThat(world.timeToLive(1).grantedTtlSeconds()).isEqualTo(60);
    assertThat(world.timeToLive(1).keys()).containsExactly(Bytes.utf8("k"));
    assertThat(world.timeToLive(8).ttlSeconds()).isEqualTo(-1);
    assertThat(world.timeToLive(8).grantedTtlSeconds()).isZero();
  }

  @Test
  void keysThatTakeMoreMemoryThanAResponseMayAreRefused() {
    world.grant(1, 60);
    world.attach(1, IntStream.range(0, 60_000).mapToObj(i -> "key" + i).toArray(String[]::new));

    var asked = world.leases.timeToLive(Caller.LOCAL, 1, true).toCompletableFuture();
    world.time.run();

    assertThat(reasonOf(asked)).isEqualTo(new Reason.ResponsesExhausted());
    assertThat(world.done(world.leases.timeToLive(Caller.LOCAL, 1, false)).keys()).isEmpty();
  }

  @Test
  void leaderListsByRemainingTimeAndOthersInAnyOrder() {
    world.grant(1, 60);
    world.grant(2, 20);
    world.grant(3, 40);

    assertThat(world.done(world.leases.list(Caller.LOCAL)).ids()).containsExactly(2L, 3L, 1L);
    world.follow(3, 9);
    assertThat(world.done(world.leases.list(Caller.LOCAL)).ids())
        .containsExactlyInAnyOrder(1L, 2L, 3L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void listHasALeaseOfAClientThatGrantsBeforeItRevokes(boolean leads) {
    if (!leads) {
      world.follow(3, 9);
    }
    long last = 2000;
    LongStream.rangeClosed(2, last)
        .forEach(id -> world.registry.grant(id, 60, 1, new ArrayList<>()));
    var isOver = new AtomicBoolean();
    CompletableFuture<Void> rotation =
        CompletableFuture.runAsync(
            () -> {
              for (long held = last; !isOver.get(); held = last + 1 - held) {
                world.registry.grant(last + 1 - held, 60, 1, new ArrayList<>());
                world.registry.revoke(held, new ArrayList<>());
              }
            },
            Thread.ofPlatform()::start);

    try {
      for (int i = 0; i < 300; i++) {
        assertThat(world.done(world.leases.list(Caller.LOCAL)).ids()).containsAnyOf(1L, last);
      }
    } finally {
      isOver.set(true);
      rotation.join();
    }
  }

  @Test
  void atMostSixteenRevokesAreInFlight() {
    for (int i = 1; i <= 100; i++) {
      world.grant(i, 2);
    }
    world.appliesAtOnce = false;
    world.proposed.clear();

    world.time.passMillis(3_000);
    assertThat(world.proposed).hasSize(LeaseExpiry.OUTSTANDING_MAX);
    world.apply();
    world.time.run();

    assertThat(world.proposed).hasSize(2 * LeaseExpiry.OUTSTANDING_MAX);
  }

  @Test
  void failedRevokeIsRepeatedAfterRequestTimeout() {
    world.grant(1, 2);
    world.appliesAtOnce = false;
    world.time.passMillis(2_600);
    world.proposed.clear();
    world.dropWaiting(new Reason.TooManyRequests());

    world.time.passMillis(6_000);
    assertThat(world.proposed).isEmpty();
    world.time.passMillis(2_000);

    assertThat(world.proposed).containsExactly(new Command.LeaseRevoke(1, 2, 1));
    assertThat(expired()).isZero();
    world.apply();
    assertThat(expired()).isEqualTo(1);
  }

  private double expired() {
    Scrape scrape = Scrape.of(world.leases::collect);
    assertThat(scrape.samples()).extracting(Scrape.Sample::type).doesNotContain("gauge");
    return scrape.values().getOrDefault("etcd_debugging_server_lease_expired_total[]", -1.0);
  }

  @Test
  void newLeaderSpreadsExpiryOfManyLeases() {
    for (int i = 1; i <= 3000; i++) {
      world.grant(i, 2);
    }
    world.follow(3, 0);
    world.lead(4);

    List<Long> alive = new ArrayList<>();
    for (int second = 0; second < 8; second++) {
      alive.add((long) world.registry.listLeases().size());
      world.passMillisAndApply(1000);
    }

    for (int i = 1; i < alive.size(); i++) {
      assertThat(alive.get(i - 1) - alive.get(i))
          .as("in second %d of %s", i, alive)
          .isBetween(0L, 1000L);
    }
    assertThat(alive.getLast()).isZero();
    assertThat(alive.get(3)).isEqualTo(3000);
  }

  @Test
  void deadClientsLeaseEndsOnTimeAmongManyThatAreRenewed() {
    inheritLeases(6000, 2);

    for (int second = 0; second < 4; second++) {
      for (int id = 1; id < 6000; id++) {
        assertThat(world.keepAlive(id))
            .isCompletedWithValueMatching(kept -> kept.ttlSeconds() == 2);
      }
      world.passMillisAndApply(1000);
    }

    assertThat(world.registry.exists(6000)).isFalse();
    assertThat(world.registry.count()).isEqualTo(5999);
  }

  @Test
  void leaseThatAwaitsItsTurnInAMassExpiryCanBeRenewedAndThenEndsOnTime() {
    inheritLeases(9000, 2);
    world.passMillisAndApply(5000);
    assertThat(world.timeToLive(9000).ttlSeconds()).isZero();

    assertThat(world.keepAlive(9000)).isCompletedWithValueMatching(kept -> kept.ttlSeconds() == 2);
    world.passMillisAndApply(2000);
    assertThat(world.registry.exists(9000)).isTrue();
    world.passMillisAndApply(600);

    assertThat(world.registry.exists(9000)).isFalse();
    assertThat(world.registry.count()).isGreaterThan(3000);
  }

  private void inheritLeases(int count, long ttlSeconds) {
    for (int id = 1; id <= count; id++) {
      world.grant(id, ttlSeconds);
    }
    world.follow(3, 0);
    world.lead(4);
  }

  @Test
  void checkpointedLeaseKeepsRemainingTimeUntilRenewalRevertsIt() {
    world.grant(1, 600);
    world.registry.checkpoint(1, 100, world.mutations);
    world.follow(3, 0);
    world.lead(4);
    assertThat(world.timeToLive(1).ttlSeconds()).isEqualTo(101);
    world.appliesAtOnce = false;

    CompletableFuture<KeptAlive> renewal = world.keepAlive(1);
    world.time.run();
    CompletableFuture<KeptAlive> another = world.keepAlive(1);
    assertThat(renewal).isNotDone();
    assertThat(another).isNotDone();
    world.apply();

    assertThat(renewal).isCompletedWithValueMatching(kept -> kept.ttlSeconds() == 600);
    assertThat(world.registry.findLease(1)).isEqualTo(new LeaseRegistry.Lease(1, 600, 0, 1));
  }

  /**
   * Renewals are frequent and run on event loops; copying the keys would show up in allocations.
   */
  @Test
  void renewalDoesNotLookAtTheKeysOfItsLease() {
    world.grant(1, 600);
    world.attach(1, IntStream.range(0, 50_000).mapToObj(i -> "key" + i).toArray(String[]::new));
    assertThat(world.keepAlive(1)).isCompleted();

    long before = allocatedBytes();
    CompletableFuture<KeptAlive> renewal = world.keepAlive(1);
    long allocated = allocatedBytes() - before;

    assertThat(renewal).isCompleted();
    assertThat(allocated).isLessThan(100_000);
  }

  private static long allocatedBytes() {
    return ((com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean())
        .getCurrentThreadAllocatedBytes();
  }

  @Test
  void endedCallGivesUpWaiting() {
    world.follow(3, 0);
    boolean[] ended = {false};
    Caller.Call call =
        new Caller.Call() {
          @Override
          public boolean ended() {
            return ended[0];
          }

          @Override
          public void onEnd(Runnable action) {
            throw new AssertionError("no listener should be added");
          }

          @Override
          public AnswerRoom room() {
            throw new AssertionError("the answer is small");
          }
        };
    var renewal =
        world.leases.keepAlive(new Caller(null, null, false, false, call), 1).toCompletableFuture();

    ended[0] = true;
    world.time.passMillis(LeaderForwarder.PAUSE_MILLIS);

    assertThat(reasonOf(renewal)).isEqualTo(new Reason.CallCanceled());
  }

  @Test
  void closedFacadeRefusesAndLeavesNoTimers() {
    world.follow(3, 0);
    CompletableFuture<KeptAlive> renewal = world.keepAlive(1);

    world.leases.close();
    world.time.passMillis(LeaderForwarder.PAUSE_MILLIS);

    assertThat(reasonOf(renewal)).isEqualTo(new Reason.Stopped());
    assertThat(world.time.timers()).isZero();
  }

  @Test
  void streamThatRequiresLeaderSurvivesOneElectionTimeout() {
    Caller demanding = new Caller(null, null, true, false, Caller.Call.ENDLESS);
    List<Reason> ends = new ArrayList<>();
    world.grant(1, 60);
    try (var renewals = world.leases.open(demanding, ends::add)) {
      world.follow(3, 0);
      CompletableFuture<KeptAlive> renewal = renewals.keepAlive(1).toCompletableFuture();
      world.time.passMillis(1_900);
      world.lead(4);
      world.time.passMillis(LeaderForwarder.PAUSE_MILLIS);
      assertThat(renewal).isCompletedWithValueMatching(kept -> kept.ttlSeconds() == 60);
      assertThat(ends).isEmpty();

      world.follow(5, 0);
      world.memberStatus.availability(new Availability(Availability.State.SERVING, true, false));
      world.time.passMillis(1);

      assertThat(ends).containsOnly(new Reason.NoLeader());
    }
    ends.clear();
    world.memberStatus.availability(new Availability(Availability.State.UNAVAILABLE, true, false));
    world.time.passMillis(5_000);
    assertThat(ends).as("after it was closed").isEmpty();
  }

  @Test
  void streamThatRequiresLeaderIsRefusedWithoutLeader() {
    Caller demanding = new Caller(null, null, true, false, Caller.Call.ENDLESS);
    world.follow(3, 0);

    assertThatThrownBy(() -> world.leases.open(demanding, reason -> {}))
        .asInstanceOf(type(StoreException.class))
        .extracting(StoreException::reason)
        .isEqualTo(new Reason.NoLeader());
  }

  private static Reason reasonOf(CompletableFuture<?> stage) {
    assertThat(stage).isCompletedExceptionally();
    return ((StoreException) stage.exceptionNow()).reason();
  }

  @Test
  void renewalsMoveBeforeTheyAreDueIfTheLeaderIsOutOfReach() {
    List<Reason> ends = new ArrayList<>();
    try (var renewals =
        world.leases.open(new Caller(null, null, false, false, new MobileCall()), ends::add)) {
      world.memberStatus.availability(
          new Availability(Availability.State.UNAVAILABLE, false, false));
      world.time.passMillis(1);

      assertThat(ends).containsExactly(Availability.USE_ANOTHER_MEMBER);
      assertThat(renewals.keepAlive(1)).isCompletedExceptionally();
    }
  }
}
