// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.recipes;

import io.cairn.client.CairnClient;
import io.cairn.client.recipes.Barrier;
import io.cairn.client.recipes.Counter;
import io.cairn.client.recipes.Job;
import io.cairn.client.recipes.LeaderTask;
import io.cairn.client.recipes.SharedReadWriteLock;
import io.cairn.client.recipes.WorkQueue;
import io.cairn.harness.ChildProcess;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Checks that Java and Go clients can use the same recipes at the same time. */
record GoNeighbour(CairnClient cairn) {
  // The Go program has the same numbers.
  private static final int THREADS = 4;
  private static final int ROUNDS = 25;

  static void check(String url, String goProgram) throws Exception {
    try (CairnClient root = CairnClient.connect(url)) {
      CairnClient cairn = root.namespace("together/");
      Barrier start = Barrier.of(cairn, "start");
      Barrier end = Barrier.of(cairn, "end");
      start.hold();
      try (var go = ChildProcess.start(List.of(goProgram, url, "together"), null, "ready")) {
        go.awaitReady();
        require(!end.await(Duration.ofMillis(200)), "Java waits at Go's barrier");
        require(Counter.of(cairn, "led").get() == 0, "Go waits at Java's barrier");
        start.release();
        var java = RecipeLoads.start(THREADS, new GoNeighbour(cairn)::work);
        require(go.awaitExit(120) == 0, "the Go client succeeds:\n" + go.tail());
        java.get(2, TimeUnit.MINUTES);
      }
      require(end.await(Duration.ZERO), "Go releases its barrier");
      require(WorkQueue.of(cairn, "queue").size() == 0, "Java completes Go's items");
      for (String key : List.of("led", "written", "counter")) {
        require(Counter.of(cairn, key).get() == 2 * THREADS * ROUNDS, key + " loses no update");
      }
    }
  }

  private void work() throws InterruptedException {
    SharedReadWriteLock lock = SharedReadWriteLock.of(cairn, "lock");
    for (int round = 0; round < ROUNDS; round++) {
      CountDownLatch led = new CountDownLatch(1);
      LeaderTask.Task once =
          _ -> {
            increment("led");
            led.countDown();
            new CountDownLatch(1).await();
          };
      try (var _ = LeaderTask.start(cairn, "election", "java", once)) {
        led.await();
      }
      try (var _ = lock.writeLock()) {
        increment("written");
      }
      try (var _ = lock.readLock()) {
        long first = Counter.of(cairn, "written").get();
        require(Counter.of(cairn, "written").get() == first, "a read lock excludes writers");
      }
      Counter.of(cairn, "counter").add(1);
      try (Job job = WorkQueue.of(cairn, "queue").take()) {
        require(job.value().equals("go") && job.complete(), "Java completes Go's item");
      }
    }
  }

  /** Loses updates unless a recipe excludes all other writers. */
  private void increment(String key) {
    cairn.put(key, Long.toString(Counter.of(cairn, key).get() + 1));
  }

  private static void require(boolean isTrue, String expectation) {
    if (!isTrue) {
      throw new IllegalStateException("expected that " + expectation);
    }
  }
}
