// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import static io.cairn.client.Keys.prefix;
import static io.cairn.client.Op.put;
import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.client.recipes.Barrier;
import io.cairn.client.recipes.Counter;
import io.cairn.client.recipes.Job;
import io.cairn.client.recipes.LeaderTask;
import io.cairn.client.recipes.LiveConfig;
import io.cairn.client.recipes.SharedReadWriteLock;
import io.cairn.client.recipes.SharedSemaphore;
import io.cairn.client.recipes.Stm;
import io.cairn.client.recipes.WorkQueue;
import io.cairn.spi.store.Caller;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The recipes, on any store. Keys that a test writes itself are those of etcd's Go client. */
abstract class RecipesContract {
  static final Duration TTL = Duration.ofHours(1);
  static final Duration WAIT = Duration.ofMinutes(1);

  @Test
  void leaderIsInterruptedAtALossAndStandsAgain(CairnClient cairn) throws Exception {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    try (var first = LeaderTask.start(cairn, "e", "a", TTL, reporting("a", events));
        var second = LeaderTask.start(cairn, "e", "b", TTL, reporting("b", events))) {
      assertThat(events.take()).isEqualTo("a begins");
      assertThat(second.awaitLeadership(ZERO)).isFalse();

      revokeOldest(cairn, "e/");

      assertThat(List.of(events.take(), events.take())).containsOnly("a ends", "b begins");
      assertThat(first.isLeader()).isFalse();
      assertThat(cairn.election("e").leader()).hasValue("b");
      Await.until(() -> cairn.count(prefix("e/")) == 2);
      revokeOldest(cairn, "e/");
      assertThat(List.of(events.take(), events.take())).containsOnly("b ends", "a begins");
    }
    assertThat(cairn.count(prefix("e/"))).isZero();
  }

  @Test
  void leaderWhoseTaskThrowsLeadsAgain(CairnClient cairn) throws Exception {
    BlockingQueue<Long> tokens = new LinkedBlockingQueue<>();
    LeaderTask.Task failing =
        leadership -> {
          tokens.add(leadership.fencingToken());
          throw new IllegalStateException("planted");
        };

    try (var _ = LeaderTask.start(cairn, "e", "a", TTL, failing)) {
      assertThat(tokens.take()).isLessThan(tokens.take());
    }
  }

  @Test
  void itemsAreClaimedInOrderAndReturnToTheirPlace(CairnClient cairn) {
    WorkQueue queue = WorkQueue.of(cairn, "q").withTtl(TTL);
    cairn.put("q/1700000000000000000", "go");
    Stream.of("a", "b", "c").forEach(queue::add);
    List<Job> jobs = List.of(queue.take(), queue.take(), queue.take());
    assertThat(jobs).extracting(Job::value).containsExactly("go", "a", "b");

    jobs.get(1).close();
    assertThat(jobs.get(0).complete(put("result", "go"))).isTrue();

    assertThat(Stream.generate(queue::take).limit(2).map(Job::value)).containsExactly("a", "c");
    assertThat(queue.poll(ZERO)).isEmpty();
    assertThat(queue.size()).isEqualTo(3);
    assertThat(cairn.get("result")).isPresent();
  }

  @Test
  void queueLeavesTheItemsOfOneBelowItsName(CairnClient cairn) {
    WorkQueue jobs = WorkQueue.of(cairn, "jobs");

    WorkQueue.of(cairn, "jobs/dead").add("poison");

    assertThat(jobs.poll(ZERO)).isEmpty();
    assertThat(jobs.size()).isZero();
  }

  @Test
  void recipeIsRefusedInATransactionOfAnotherNamespace(CairnClient cairn) {
    WorkQueue queue = WorkQueue.of(cairn.namespace("ns/"), "q");
    Counter counter = Counter.of(cairn.namespace("ns/"), "n");

    assertThatThrownBy(() -> cairn.atomically(queue.adding("a")))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> Stm.call(cairn, stm -> counter.add(stm, 1)))
        .isInstanceOf(IllegalArgumentException.class);

    Stm.run(cairn.namespace("ns/"), stm -> stm.include(queue.adding("" + counter.add(stm, 1))));
    assertThat(queue.take().value()).isEqualTo("1");
    assertThat(cairn.get("n")).isEmpty();
  }

  @Test
  void itemOfADeadWorkerGoesToAWaitingOne(CairnClient cairn) {
    WorkQueue queue = WorkQueue.of(cairn, "q").withTtl(TTL);
    queue.add(new byte[] {-1, 0});
    Job dead = queue.take();
    CompletableFuture<Job> waiter = queued(cairn, "q.waiters/", 1, queue::take);

    revokeOldest(cairn, "q.claims/");

    assertThat(waiter.join().valueBytes()).containsExactly(-1, 0);
    assertThat(waiter.join().fencingToken()).isGreaterThan(dead.fencingToken());
    assertThat(dead.complete(put("result", "late"))).isFalse();
    assertThat(cairn.get("result")).isEmpty();
    assertThat(queue.size()).isOne();
  }

  @Test
  void failingItemDoesNotBlockTheOthers(CairnClient cairn) {
    WorkQueue queue = WorkQueue.of(cairn, "q").withTtl(TTL);
    List<String> seen = new CopyOnWriteArrayList<>();
    cairn.atomically(queue.adding("bad"), queue.adding("good"));
    WorkQueue.Handler handler =
        job -> {
          seen.add(job.value());
          if (!seen.contains("good")) {
            throw new IllegalStateException("planted");
          }
        };

    try (var _ = queue.consume(handler)) {
      Await.until(() -> queue.size() == 0);
    }

    assertThat(seen).containsExactly("bad", "good", "bad");
  }

  @Test
  void handlerThatSwallowsItsInterruptDoesNotCompleteTheItem(CairnClient cairn) throws Exception {
    WorkQueue queue = WorkQueue.of(cairn, "q").withTtl(TTL);
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    queue.add("a");

    try (var _ = queue.consume(job -> reportUntilInterrupted(job.value(), events))) {
      assertThat(events.take()).isEqualTo("a begins");
    }

    assertThat(events).containsExactly("a ends");
    assertThat(queue.poll(ZERO).map(Job::value)).hasValue("a");
  }

  @Test
  void permitsAreHandedOverInOrder(CairnClient cairn) {
    SharedSemaphore semaphore = SharedSemaphore.of(cairn, "s", 2).withTtl(TTL);
    Lock first = semaphore.acquire();
    Lock second = semaphore.acquire();
    CompletableFuture<Lock> third = queued(cairn, "s/", 3, semaphore::acquire);
    CompletableFuture<Lock> fourth = queued(cairn, "s/", 4, semaphore::acquire);

    second.close();

    assertThat(third.join().isHeld()).isTrue();
    assertThat(semaphore.tryAcquire(ZERO)).isEmpty();
    assertThat(fourth).isNotDone();
    first.close();
    assertThat(fourth.join().isHeld()).isTrue();
  }

  @Test
  void concurrentAttemptsWithoutAWaitGetExactlyTheFreePermits(CairnClient cairn) {
    SharedSemaphore semaphore = SharedSemaphore.of(cairn, "s", 5).withTtl(TTL);

    var attempts = inParallel(cairn, 12, () -> semaphore.tryAcquire(ZERO));

    assertThat(attempts).filteredOn(Optional::isPresent).hasSize(5);
  }

  @Test
  void readersShareTheLockButDoNotOvertakeAWriter(CairnClient cairn) {
    SharedReadWriteLock lock = SharedReadWriteLock.of(cairn, "l").withTtl(TTL);
    List<Lock> readers = List.of(lock.readLock(), lock.readLock());
    CompletableFuture<Lock> writer = queued(cairn, "l/", 3, lock::writeLock);
    CompletableFuture<Lock> lateReader = queued(cairn, "l/", 4, lock::readLock);
    assertThat(writer).isNotDone();

    readers.forEach(Lock::close);

    assertThat(writer.join().isHeld()).isTrue();
    assertThat(lateReader).isNotDone();
    writer.join().close();
    assertThat(lateReader.join().isHeld()).isTrue();
  }

  @Test
  void lockRespectsTheKeysOfGoClients(CairnClient cairn) {
    SharedReadWriteLock lock = SharedReadWriteLock.of(cairn, "l").withTtl(TTL);

    cairn.put("l/read/1700000000000000000", "");
    assertThat(lock.tryWriteLock(ZERO)).isEmpty();
    lock.tryReadLock(ZERO).orElseThrow().close();
    cairn.put("l/write/1700000000000000001", "");
    assertThat(lock.tryReadLock(ZERO)).isEmpty();
  }

  @Test
  void barrierBlocksUntilItIsReleased(CairnClient cairn) {
    Barrier barrier = Barrier.of(cairn, "b");
    assertThat(barrier.await(ZERO)).isTrue();
    assertThat(List.of(barrier.hold(), barrier.hold())).containsExactly(true, false);
    CompletableFuture<Boolean> waiter = cairn.async().call(_ -> barrier.await(WAIT));

    assertThat(barrier.release(Keys.key("missing").exists())).isFalse();
    assertThat(barrier.await(Duration.ofMillis(20))).isFalse();
    assertThat(waiter).isNotDone();

    assertThat(List.of(barrier.release(), barrier.release())).containsExactly(true, false);
    assertThat(waiter.join()).isTrue();
  }

  @Test
  void concurrentAdditionsGetDistinctSums(CairnClient cairn) {
    Counter counter = Counter.of(cairn, "c");

    var sums = inParallel(cairn, 5, () -> counter.add(2));

    assertThat(sums).containsExactlyInAnyOrder(2L, 4L, 6L, 8L, 10L);
    assertThatThrownBy(() -> counter.add(Long.MAX_VALUE)).isInstanceOf(ArithmeticException.class);
    assertThat(cairn.get("c").map(Entry::value)).hasValue("10");
  }

  @Test
  void transactionReadsOneRevisionAndIsRepeatedAfterAConflict(CairnClient cairn) {
    cairn.atomically(put("a", "1"), put("b", "1"));
    List<String> reads = new CopyOnWriteArrayList<>();

    Stm.run(
        cairn,
        stm -> {
          String a = stm.get("a").orElseThrow();
          if (reads.isEmpty()) {
            cairn.atomically(put("a", "2"), put("b", "2"));
          }
          stm.put("sum", a + stm.get("b").orElseThrow());
          stm.delete("a");
          reads.add(stm.get("sum").orElseThrow() + stm.get("a").orElse(""));
        });

    assertThat(reads).containsExactly("11", "22");
    assertThat(cairn.list(Keys.all()).toMap()).containsOnlyKeys("b", "sum").containsValue("22");
  }

  @Test
  void transactionIsRepeatedAfterACompaction(CairnClient cairn) {
    AtomicInteger calls = new AtomicInteger();

    Optional<String> b =
        Stm.call(
            cairn,
            stm -> {
              var _ = stm.get("a");
              if (calls.incrementAndGet() == 1) {
                cairn.compact(cairn.put("b", "new"));
              }
              return stm.get("b");
            });

    assertThat(b).hasValue("new");
  }

  @Test
  void transactionOfAFormerHolderWritesNothing(CairnClient cairn) {
    Counter counter = Counter.of(cairn, "c");
    Lock lock = cairn.lock("l", TTL);
    assertThat(Stm.runIf(cairn, lock.isStillHeld(), stm -> counter.add(stm, 1))).isTrue();

    lock.close();

    assertThat(Stm.runIf(cairn, lock.isStillHeld(), stm -> counter.add(stm, 1))).isFalse();
    assertThat(counter.get()).isOne();
  }

  @Test
  void configurationKeepsItsLastGoodValue(CairnClient cairn) {
    cairn.put("port", "80");
    List<Integer> seen = new CopyOnWriteArrayList<>();
    try (LiveConfig<Integer> port = LiveConfig.ofKey(cairn, "port", Integer::valueOf)) {
      port.onChange(seen::add);

      cairn.put("port", "eighty");
      port.sync();
      assertThat(port.get()).isEqualTo(80);
      assertThat(port.problem()).containsInstanceOf(NumberFormatException.class);

      cairn.put("port", "80");
      cairn.put("port", "81");
      port.sync();
      assertThat(port.problem()).isEmpty();
      assertThat(seen).containsExactly(80, 81);
    }
  }

  @Test
  void configurationNeedsAGoodFirstValue(CairnClient cairn) {
    assertThatThrownBy(() -> LiveConfig.ofKey(cairn, "port", Integer::valueOf))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("'port'");

    try (var port = LiveConfig.ofPrefix(cairn, "c/", all -> all.getOrDefault("port", "80"))) {
      assertThat(port.get()).isEqualTo("80");
    }
  }

  static LeaderTask.Task reporting(String name, BlockingQueue<String> events) {
    return _ -> reportUntilInterrupted(name, events);
  }

  private static void reportUntilInterrupted(String name, BlockingQueue<String> events) {
    events.add(name + " begins");
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      events.add(name + " ends");
    }
  }

  private static void revokeOldest(CairnClient cairn, String prefix) {
    long lease = cairn.list(Query.of(prefix(prefix)).byCreation()).first().orElseThrow().lease();
    cairn.store().lease().revoke(Caller.LOCAL, lease).toCompletableFuture().join();
  }

  /** Starts a wait, and returns when the prefix has that many keys. */
  private static <T> CompletableFuture<T> queued(
      CairnClient cairn, String prefix, int keys, Supplier<T> wait) {
    CompletableFuture<T> waiter = cairn.async().call(_ -> wait.get());
    Await.until(() -> cairn.count(prefix(prefix)) == keys);
    return waiter;
  }

  private static <T> List<T> inParallel(CairnClient cairn, int count, Supplier<T> action) {
    var calls = Stream.generate(() -> cairn.async().call(_ -> action.get())).limit(count).toList();
    return calls.stream().map(CompletableFuture::join).toList();
  }
}
