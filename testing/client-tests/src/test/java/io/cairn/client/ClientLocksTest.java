// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import static io.cairn.client.Op.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.junit.CairnStore;
import io.cairn.junit.TestStore;
import io.cairn.spi.store.Caller;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Leases, locks and elections on a store in this JVM, whose time and faults the tests control. */
@CairnStore
@Tag("slow")
final class ClientLocksTest extends LocksContract {
  @Test
  void keyWithATtlExpires(TestStore store, CairnClient cairn) {
    cairn.put("k", "v", Duration.ofMillis(9500));

    store.advance(Duration.ofSeconds(9));
    assertThat(cairn.get("k")).isPresent();
    store.advance(Duration.ofSeconds(1));

    assertThat(cairn.get("k")).isEmpty();
  }

  @Test
  void refusedPutWithATtlLeavesNoLease(CairnClient cairn) {
    assertThatThrownBy(() -> cairn.put("k", "v".repeat(3 << 20), Duration.ofDays(1)))
        .isExactlyInstanceOf(CairnException.class);

    assertThat(cairn.store().lease().list(Caller.LOCAL).toCompletableFuture().join().ids())
        .isEmpty();
  }

  @Test
  void leaseIsRenewedUntilTheStoreNoLongerHasIt(TestStore store, CairnClient cairn) {
    Lease lease = outlivingItsTtl(store, cairn);

    store.advance(TTL);

    lease.lost().join();
    assertThat(lease.isAlive()).isFalse();
  }

  @Test
  void holderGivesUpItsLeaseWhenItIsCutOff(@CairnStore(members = 3) TestStore store) {
    Lease lease = store.newClient(1).lease(Duration.ofSeconds(2));

    store.partition(1);

    lease.lost().join();
    assertThat(lease.isAlive()).isFalse();
  }

  @Test
  void registrationReturnsFromAnOutageWithoutADeletion(@CairnStore(members = 3) TestStore store) {
    CairnClient consumer = store.newClient(2);
    Registration service = store.newClient(1).register("k", "v", Duration.ofSeconds(2));
    Entry first = consumer.get("k").orElseThrow();

    store.partition(1);
    Await.until(() -> !service.isPresent());
    store.heal();
    Await.until(service::isPresent);

    assertThat(consumer.get("k").map(Entry::createRevision)).hasValue(first.createRevision());
    Await.until(() ->
        consumer
                .store()
                .lease()
                .timeToLive(Caller.LOCAL, first.lease(), false)
                .toCompletableFuture()
                .join()
                .ttlSeconds()
            < 0);
  }

  @Test
  void holderLearnsThatItsLeaseExpiredAndIsFenced(TestStore store, CairnClient cairn) {
    Lock lock = cairn.lock("l", TTL);
    Transaction write = cairn.when(lock.isStillHeld()).then(put("k", "v"));
    assertThat(write.commit().succeeded()).isTrue();

    store.advance(TTL);

    assertThat(write.commit().succeeded()).isFalse();
    lock.lost().join();
    assertThat(lock.isHeld()).isFalse();
  }

  @Test
  void waiterThatHasLostItsKeyQueuesAgain(CairnClient cairn) {
    Lock first = cairn.lock("l", TTL);
    CompletableFuture<Lock> waiter = queue(cairn, 2);

    long deleted = cairn.atomically(Op.delete(Keys.prefix("l/"))).revision();

    assertThat(waiter.join().fencingToken()).isGreaterThan(deleted);
    assertThat(waiter.join().isHeld()).isTrue();
    first.lost().join();
  }

  @Test
  void lockAndWaiterSurviveTheLossOfTheLeader(@CairnStore(members = 3) TestStore store) {
    CairnClient cairn = store.newClient();
    Lock held = cairn.lock("l", TTL);
    CompletableFuture<Lock> waiter = queue(cairn, 2);

    store.loseLeader();

    assertThat(held.isHeld()).isTrue();
    assertThat(waiter).isNotDone();
    held.close();
    assertThat(waiter.join().isHeld()).isTrue();
  }

  /**
   * Retries if the lease is lost. Losing the lease is correct if the machine stalls for a whole
   * TTL.
   */
  private static Lease outlivingItsTtl(TestStore store, CairnClient cairn) {
    while (true) {
      Lease lease = cairn.lease(Duration.ofSeconds(2));
      String fourRenewals = ".*renew lease %x .*\\(([4-9]|\\d\\d+) times\\)".formatted(lease.id());
      Await.until(() ->
          !lease.isAlive() || store.seen().stream().anyMatch(line -> line.matches(fourRenewals)));
      if (lease.isAlive()) {
        return lease;
      }
    }
  }
}
