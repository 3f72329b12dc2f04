// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.client.Contender.Vacancy;
import io.cairn.client.recipes.Barrier;
import io.cairn.client.recipes.Counter;
import io.cairn.client.recipes.LeaderTask;
import io.cairn.client.recipes.WorkQueue;
import io.cairn.junit.CairnStore;
import io.cairn.junit.TestStore;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

/** The recipes on a store in this JVM, which fails one client at a time. */
@CairnStore
final class ClientRecipesTest extends RecipesContract {
  @Test
  void pausedLeaderIsReplacedAndFenced(TestStore store, CairnClient a, CairnClient b)
      throws Exception {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    try (var first = LeaderTask.start(a, "e", "a", TTL, reporting("a", events));
        var second = LeaderTask.start(b, "e", "b", TTL, reporting("b", events))) {
      assertThat(events.take()).isEqualTo("a begins");

      store.cutOff(a);
      store.expire(a);

      assertThat(second.awaitLeadership(WAIT)).isTrue();
      assertThat(events.take()).isEqualTo("b begins");
      assertThat(first.isLeader()).as("the paused leader does not know yet").isTrue();
      store.reconnect(a);
      assertThat(events.take()).isEqualTo("a ends");
      assertThat(second.isLeader()).isTrue();
    }
  }

  @Test
  void expiryEndsTheLeasesOfOneClient(TestStore store, CairnClient a, CairnClient b) {
    a.put("a", "", a.lease(TTL));
    a.put("expired", "", Duration.ofSeconds(5));
    b.put("b", "", b.lease(TTL));
    store.advance(Duration.ofSeconds(5));

    store.expire(a.namespace("any/"));

    assertThat(store.getAll("")).containsOnlyKeys("b");
  }

  @Test
  void clientOfAnotherStoreCannotBeFailed(TestStore store, @CairnStore CairnClient foreign) {
    assertThatThrownBy(() -> store.cutOff(foreign)).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void requestsFailWithAKnownOutcomeUntilTheStoreIsHealed(TestStore store, CairnClient cairn) {
    store.cutOff(cairn);

    assertThatThrownBy(() -> cairn.put("k", "v")).isExactlyInstanceOf(CairnException.class);
    store.heal();
    assertThat(cairn.get("k")).isEmpty();
  }

  @Test
  void additionWithALostResponseCountsOnce(TestStore store, CairnClient cairn) {
    Counter counter = Counter.of(cairn, "c");

    store.loseResponse(cairn);

    assertThatThrownBy(() -> counter.add(1)).isInstanceOf(OutcomeUnknownException.class);
    assertThat(counter.add(1)).isEqualTo(2);
  }

  @Test
  void claimWithALostResponseIsUndone(TestStore store, CairnClient cairn) {
    WorkQueue queue = WorkQueue.of(cairn, "q").withTtl(TTL);
    var job = cairn.async().call(_ -> queue.take());
    Await.until(() -> store.seen().toString().contains("watch "));

    store.loseResponse(cairn);
    store.put("q/1", "a");

    assertThat(job.join().value()).isEqualTo("a");
    assertThat(store.seen().toString()).contains("revoke lease");
  }

  @Test
  void waiterThatLosesItsLeaseAtItsTimeoutGetsNothing(TestStore store, CairnClient cairn) {
    Contender waiter =
        cairn
            .contender("s")
            .whenQueued(() -> store.expire(cairn))
            .claiming(id -> Optional.of(new Vacancy(Keys.key(id), Keys.key("k").isAbsent())));

    assertThat(waiter.tryAcquire(Duration.ZERO)).isEmpty();
    assertThat(store.getAll("")).isEmpty();
  }

  @Test
  void waiterPassesABriefReleaseThatWasCompacted(TestStore store, CairnClient a, CairnClient b) {
    Barrier barrier = Barrier.of(b, "b");
    barrier.hold();
    var waiter = a.async().call(cairn -> Barrier.of(cairn, "b").await(WAIT));
    Await.until(() -> store.seen().toString().contains("watch "));

    store.cutOff(a);
    barrier.release();
    barrier.hold();
    b.compact(b.put("k", "v"));
    store.reconnect(a);

    assertThat(waiter.join()).isTrue();
  }

  @Test
  void closingTheClientEndsWaitsAndThreads(TestStore store, CairnClient cairn) throws Exception {
    CompletableFuture<Thread> thread = new CompletableFuture<>();
    Barrier.of(cairn, "b").hold();
    var waiter = cairn.async().call(_ -> Barrier.of(cairn, "b").await(TTL));
    Await.until(() -> store.seen().toString().contains("watch "));
    var _ =
        LeaderTask.start(
            cairn,
            "e",
            "a",
            _ -> {
              thread.complete(Thread.currentThread());
              new CountDownLatch(1).await();
            });
    Thread leader = thread.join();

    cairn.close();

    assertThat(leader.join(WAIT)).isTrue();
    assertThatThrownBy(waiter::join).hasMessageContaining("closed");
    assertThatThrownBy(() -> WorkQueue.of(cairn, "q").consume(_ -> {}))
        .isInstanceOf(CairnException.class);
  }
}
