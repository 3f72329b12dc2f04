// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.recipes;

import io.cairn.client.CairnClient;
import io.cairn.client.recipes.Barrier;
import io.cairn.client.recipes.Counter;
import io.cairn.client.recipes.LeaderTask;
import io.cairn.client.recipes.LiveConfig;
import io.cairn.client.recipes.SharedReadWriteLock;
import io.cairn.client.recipes.SharedSemaphore;
import io.cairn.client.recipes.Stm;
import io.cairn.client.recipes.WorkQueue;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** The load for each recipe. The contenders share one connection, and release at once. */
record RecipeLoads(CairnClient cairn, String name, int contenders, Duration span) {
  static final List<String> RECIPES =
      List.of(
          "election",
          "leader task",
          "queue",
          "semaphore",
          "read-write lock",
          "barrier",
          "counter",
          "transaction",
          "configuration");

  private static final int BARRIER_ROUNDS = 5;

  /** What a contender does. */
  interface Operation {
    void run() throws Exception;
  }

  /** Runs {@code operation} on that many threads. The future fails if one of them does. */
  static CompletableFuture<Void> start(int threads, Operation operation) {
    return CompletableFuture.allOf(
        Stream.generate(() -> start(operation))
            .limit(threads)
            .toArray(CompletableFuture<?>[]::new));
  }

  private static CompletableFuture<Boolean> start(Operation operation) {
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    Thread.startVirtualThread(() -> {
      try {
        operation.run();
        end.complete(true);
      } catch (Exception e) {
        end.completeExceptionally(e);
      }
    });
    return end;
  }

  /** Returns the operations per second. */
  double measure(String recipe) throws InterruptedException {
    WorkQueue queue = WorkQueue.of(cairn, name);
    SharedReadWriteLock lock = SharedReadWriteLock.of(cairn, name);
    return switch (recipe) {
      case "election" -> repeat(contenders, () -> cairn.election(name).campaign("java").close());
      case "leader task" -> repeat(contenders, this::lead);
      case "queue" ->
          repeat(
              contenders,
              () -> {
                queue.add("item");
                queue.take().complete();
              });
      case "semaphore" ->
          repeat(contenders, () -> SharedSemaphore.of(cairn, name, 2).acquire().close());
      case "read-write lock" ->
          repeat(contenders, () -> (random(4) == 0 ? lock.writeLock() : lock.readLock()).close());
      case "barrier" -> passes();
      case "counter" -> repeat(contenders, () -> Counter.of(cairn, name).add(1));
      case "transaction" -> repeat(contenders, this::addToTwoKeys);
      case "configuration" -> deliveries();
      default -> throw new IllegalArgumentException("there is no recipe '" + recipe + "'");
    };
  }

  private double repeat(int threads, Operation operation) throws InterruptedException {
    AtomicLong done = new AtomicLong();
    AtomicBoolean isOver = new AtomicBoolean();
    CompletableFuture<Void> all =
        start(
            threads,
            () -> {
              while (!isOver.get()) {
                operation.run();
                done.incrementAndGet();
              }
            });
    do {
      Thread.sleep(span.dividedBy(2)); // The contenders' first arrival is not measured.
    } while (done.get() < threads / 2 && !all.isDone());
    long before = done.get();
    Thread.sleep(span);
    long count = done.get() - before;
    isOver.set(true);
    all.join();
    return count * 1e9 / span.toNanos();
  }

  private void lead() throws InterruptedException {
    try (var task = LeaderTask.start(cairn, name, "java", _ -> new CountDownLatch(1).await())) {
      if (!task.awaitLeadership(Duration.ofMinutes(1))) {
        throw new IllegalStateException("a candidate did not lead within a minute");
      }
    }
  }

  private void addToTwoKeys() {
    List<String> keys = List.of(name + "/" + random(100), name + "/" + random(100));
    Stm.run(cairn, stm -> keys.forEach(key -> Counter.of(cairn, key).add(stm, 1)));
  }

  /** Counts only the time from each release until all waiters have passed. */
  private double passes() throws InterruptedException {
    Barrier barrier = Barrier.of(cairn, name);
    long elapsedNanos = 0;
    for (int round = 0; round < BARRIER_ROUNDS; round++) {
      barrier.hold();
      CompletableFuture<Void> all = start(contenders, barrier::await);
      Thread.sleep(span.dividedBy(BARRIER_ROUNDS));
      long startNanos = System.nanoTime();
      barrier.release();
      all.join();
      elapsedNanos += System.nanoTime() - startNanos;
    }
    return BARRIER_ROUNDS * contenders * 1e9 / elapsedNanos;
  }

  /** One writer changes the value whenever all followers have it. */
  private double deliveries() throws InterruptedException {
    Counter value = Counter.of(cairn, name);
    value.add(1);
    Semaphore delivered = new Semaphore(0);
    for (int i = 0; i < contenders; i++) {
      LiveConfig.ofKey(cairn, name, Long::valueOf).onChange(_ -> delivered.release());
    }
    Operation change =
        () -> {
          delivered.acquire(contenders);
          value.add(1);
        };
    return contenders * repeat(1, change);
  }

  private static int random(int bound) {
    return ThreadLocalRandom.current().nextInt(bound);
  }
}
