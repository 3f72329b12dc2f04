// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.client.recipes.Barrier;
import io.cairn.client.recipes.Job;
import io.cairn.client.recipes.LeaderTask;
import io.cairn.client.recipes.SharedReadWriteLock;
import io.cairn.client.recipes.SharedSemaphore;
import io.cairn.client.recipes.WorkQueue;
import io.cairn.junit.TestStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A handover costs as many requests, watches, events and entries among 400 as among 4. */
@Tag("soak")
final class RecipeCostsTest {
  private static final Duration TTL = Duration.ofHours(1);

  enum Recipe {
    LEADER,
    QUEUE,
    SEMAPHORE,
    WRITERS,
    READERS_AND_WRITERS,
    BARRIER
  }

  /** Lets all waiting contenders have their turn. */
  private interface Handovers {
    void run() throws InterruptedException;
  }

  @ParameterizedTest
  @EnumSource
  void costOfAHandoverDoesNotGrowWithTheContenders(Recipe recipe) throws InterruptedException {
    double few = costOfAHandover(recipe, 4);
    double many = costOfAHandover(recipe, 400);

    System.out.println(recipe + " costs " + few + " among 4, and " + many + " among 400");
    // The last contender has no successor, which matters among 4. Waking all would cost 100 times.
    assertThat(many).isPositive().isLessThan(2 * few);
  }

  private static double costOfAHandover(Recipe recipe, int count) throws InterruptedException {
    Wire wire = new Wire();
    try (TestStore store = TestStore.start();
        CairnClient cairn = wire.connect(store.service())) {
      Handovers handovers = line(recipe, cairn, count);
      Await.until(() -> wire.watches.get() >= count);
      long before = cost(wire);
      handovers.run();
      return (double) (cost(wire) - before) / count;
    }
  }

  private static long cost(Wire wire) {
    return wire.requests.get() + wire.watches.get() + wire.events.get() + wire.entries.get();
  }

  private static Handovers line(Recipe recipe, CairnClient cairn, int count) {
    SharedReadWriteLock lock = SharedReadWriteLock.of(cairn, "l").withTtl(TTL);
    return switch (recipe) {
      case LEADER -> leaders(cairn, count);
      case QUEUE -> workers(cairn, count);
      case SEMAPHORE -> {
        SharedSemaphore semaphore = SharedSemaphore.of(cairn, "s", 1).withTtl(TTL);
        yield waiters(cairn, count, semaphore.acquire()::close, _ -> semaphore.acquire().close());
      }
      case WRITERS -> waiters(cairn, count, lock.writeLock()::close, _ -> lock.writeLock().close());
      case READERS_AND_WRITERS ->
          waiters(
              cairn,
              count,
              lock.writeLock()::close,
              i -> (i % 2 == 0 ? lock.readLock() : lock.writeLock()).close());
      case BARRIER -> {
        Barrier barrier = Barrier.of(cairn, "b");
        barrier.hold();
        yield waiters(cairn, count, barrier::release, _ -> barrier.await());
      }
    };
  }

  private static Handovers leaders(CairnClient cairn, int count) {
    LeaderTask.Task task = _ -> new CountDownLatch(1).await();
    List<LeaderTask> all =
        IntStream.range(0, count)
            .mapToObj(_ -> LeaderTask.start(cairn, "e", "", TTL, task))
            .toList();
    return () -> {
      for (LeaderTask next : all) {
        assertThat(next.awaitLeadership(Duration.ofMinutes(1))).isTrue();
        next.close();
      }
    };
  }

  /** The workers keep their jobs, so the claims grow as the idle workers dwindle. */
  private static Handovers workers(CairnClient cairn, int count) {
    WorkQueue queue = WorkQueue.of(cairn, "q").withTtl(TTL);
    BlockingQueue<Job> taken = new LinkedBlockingQueue<>();
    var _ = start(cairn, count, _ -> taken.add(queue.take()));
    return () -> {
      for (int i = 0; i < count; i++) {
        queue.add("item" + i);
        assertThat(taken.take().value()).isEqualTo("item" + i);
      }
    };
  }

  private static Handovers waiters(
      CairnClient cairn, int count, Runnable release, IntConsumer turn) {
    List<CompletableFuture<Integer>> all = start(cairn, count, turn);
    return () -> {
      release.run();
      all.forEach(CompletableFuture::join);
    };
  }

  private static List<CompletableFuture<Integer>> start(
      CairnClient cairn, int count, IntConsumer turn) {
    return IntStream.range(0, count)
        .mapToObj(i ->
            cairn
                .async()
                .call(_ -> {
                  turn.accept(i);
                  return i;
                }))
        .toList();
  }
}
