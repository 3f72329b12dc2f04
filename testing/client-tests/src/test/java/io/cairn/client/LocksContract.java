// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import static io.cairn.client.Keys.prefix;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Caller;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Leases, locks and elections of the Java API, on any store. */
abstract class LocksContract {
  /** No test runs this long, so only a jump in time makes such a lease expire. */
  static final Duration TTL = Duration.ofHours(1);

  @Test
  void closingALeaseDeletesItsKeys(CairnClient cairn) {
    Lease lease = cairn.lease(TTL);
    cairn.put("k", "v", lease);

    lease.close();

    assertThat(cairn.get("k")).isEmpty();
    assertThatThrownBy(lease.lost()::join).hasRootCauseInstanceOf(CancellationException.class);
  }

  @Test
  void blockingActionDoesNotHideALossFromOtherObservers(CairnClient cairn) {
    Lock lock = cairn.lock("l", TTL);
    CompletableFuture<Void> worker = lock.lost();
    CompletableFuture<Void> supervisor = lock.lost().thenRun(worker::join);

    cairn.delete(prefix("l/"));

    assertThat(supervisor).succeedsWithin(Duration.ofSeconds(60));
  }

  @Test
  void waitersAreServedInOrderWithGrowingTokens(CairnClient cairn) {
    Lock first = cairn.lock("l", TTL);
    CompletableFuture<Lock> second = queue(cairn, 2);
    CompletableFuture<Lock> third = queue(cairn, 3);

    assertThat(cairn.tryLock("l", Duration.ZERO, TTL)).isEmpty();
    assertThat(cairn.tryLock("l", Duration.ofMillis(20), TTL)).isEmpty();
    first.close();
    assertThat(second.join().fencingToken()).isGreaterThan(first.fencingToken());
    assertThat(third).isNotDone();
    second.join().close();
    third.join().close();

    assertThat(cairn.count(prefix("l/"))).isZero();
    assertThat(cairn.tryLock("l", Duration.ZERO, TTL)).isPresent();
  }

  @Test
  void holderLearnsThatItsKeyWasDeletedOrItsClientClosed(CairnClient cairn) {
    Lock deleted = cairn.lock("l", TTL);
    Lock abandoned = cairn.lock("m", TTL);

    cairn.delete(prefix("l/"));
    deleted.lost().join();
    assertThat(abandoned.isHeld()).isTrue();
    cairn.close();

    abandoned.lost().join();
  }

  @Test
  void cancelledWaiterLeavesTheQueue(CairnClient cairn) {
    Lock held = cairn.lock("l", TTL);
    CompletableFuture<Lock> waiter = queue(cairn, 2);

    waiter.cancel(true);

    Await.until(() -> cairn.count(prefix("l/")) == 1);
    assertThat(held.isHeld()).isTrue();
  }

  @Test
  void closingTheClientEndsAWait(CairnClient cairn, CairnClient holder) {
    var _ = holder.lock("l", TTL);
    CompletableFuture<Lock> waiter = queue(cairn, 2);

    cairn.close();

    assertThatThrownBy(waiter::join).hasMessageContaining("the client is closed");
    assertThat(holder.count(prefix("l/"))).isOne();
  }

  @Test
  void observerFollowsLeadersAndTheirValues(CairnClient cairn) {
    Election election = cairn.election("e");
    List<String> seen = new CopyOnWriteArrayList<>();
    Watch observer = election.observe(leader -> seen.add(leader.orElse("none")));

    Leadership ann = election.campaign("ann", TTL);
    observer.sync();
    var bob = cairn.async().call(_ -> election.campaign("bob", TTL));
    assertThat(ann.proclaim("ann again")).isTrue();
    observer.sync();
    Await.until(() -> cairn.count(prefix("e/")) == 2);
    ann.close();
    assertThat(ann.proclaim("too late")).isFalse();
    assertThat(election.leader()).hasValue("bob");
    observer.sync();
    bob.join().close();
    observer.sync();

    assertThat(seen).containsExactly("none", "ann", "ann again", "bob", "none");
  }

  @Test
  void lockThatIsClosedDuringAnAlarmIsReleasedAfterIt(CairnClient cairn) {
    Lock lock = cairn.lock("l", TTL);

    duringAlarm(cairn, lock::close);

    assertThat(cairn.tryLock("l", Duration.ofMinutes(1), TTL)).isPresent();
  }

  @Test
  void registrationReturnsWhenItsKeyIsFree(CairnClient cairn) throws InterruptedException {
    BlockingQueue<Boolean> notices = new LinkedBlockingQueue<>();
    Registration old = cairn.register("k", "old", TTL, notices::add);

    cairn.delete("k");
    assertThat(List.of(notices.take(), notices.take())).containsExactly(false, true);
    long created = cairn.get("k").orElseThrow().createRevision();
    cairn.update("k", _ -> "changed, with the same lease");
    assertThat(List.of(notices.take(), notices.take())).containsExactly(false, true);
    assertThat(cairn.get("k").map(Entry::createRevision)).hasValue(created);
    try (Registration successor = cairn.register("k", "new", TTL)) {
      assertThat(notices.take()).isFalse();
      assertThat(List.of(old.isPresent(), successor.isPresent())).containsExactly(false, true);
      assertThat(cairn.get("k").map(Entry::value)).hasValue("new");
    }
    assertThat(notices.take()).isTrue();
    assertThat(cairn.get("k").map(Entry::value)).hasValue("old");
    old.close();

    assertThat(cairn.get("k")).isEmpty();
    assertThat(notices).isEmpty();
  }

  /** Runs {@code action} while the store refuses all writes. */
  static void duringAlarm(CairnClient cairn, Runnable action) {
    Consumer<Alarm.Action> set =
        change ->
            cairn
                .store()
                .maintenance()
                .alarm(Caller.LOCAL, change, new Alarm(1, Alarm.Kind.CORRUPT))
                .toCompletableFuture()
                .join();
    set.accept(Alarm.Action.ACTIVATE);
    try {
      action.run();
    } finally {
      set.accept(Alarm.Action.DEACTIVATE);
    }
  }

  /** Returns when a new waiter is at {@code position} of the queue, which includes the holder. */
  static CompletableFuture<Lock> queue(CairnClient cairn, int position) {
    CompletableFuture<Lock> waiter = cairn.async().call(client -> client.lock("l", TTL));
    Await.until(() -> cairn.count(prefix("l/")) == position);
    return waiter;
  }
}
