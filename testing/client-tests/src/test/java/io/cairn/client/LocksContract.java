// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import static io.cairn.client.Keys.prefix;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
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

    assertThat(supervisor).succeedsWithin(Duration.ofSeconds(20));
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

  /** Returns when a new waiter is at {@code position} of the queue, which includes the holder. */
  static CompletableFuture<Lock> queue(CairnClient cairn, int position) {
    CompletableFuture<Lock> waiter = cairn.async().call(client -> client.lock("l", TTL));
    Await.until(() -> cairn.count(prefix("l/")) == position);
    return waiter;
  }
}
