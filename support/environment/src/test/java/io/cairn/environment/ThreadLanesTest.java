// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class ThreadLanesTest {
  private static final long DEADLINE_SECONDS = 60;

  @Test
  void tasksOfALaneRunInTheOrderInWhichOneThreadHandedThemIn() throws Exception {
    try (ThreadLanes lanes = new ThreadLanes(ThreadLanesTest::rethrow)) {
      Lane lane = lanes.lane("test");
      List<Integer> seen = new ArrayList<>();
      CountDownLatch done = new CountDownLatch(1);

      for (int i = 0; i < 10_000; i++) {
        int number = i;
        lane.execute(() -> seen.add(number));
      }
      lane.execute(done::countDown);

      assertThat(done.await(DEADLINE_SECONDS, TimeUnit.SECONDS)).isTrue();
      assertThat(seen).hasSize(10_000).isSorted();
    }
  }

  @Test
  void tasksHandedInByManyThreadsAllRun() throws Exception {
    int threads = 4;
    int tasksEach = 20_000;
    CountDownLatch ran = new CountDownLatch(threads * tasksEach);
    try (ThreadLanes lanes = new ThreadLanes(ThreadLanesTest::rethrow)) {
      Lane lane = lanes.lane("test");

      for (int t = 0; t < threads; t++) {
        Thread.ofPlatform()
            .start(() -> {
              for (int i = 0; i < tasksEach; i++) {
                lane.execute(ran::countDown);
              }
            });
      }

      assertThat(ran.await(DEADLINE_SECONDS, TimeUnit.SECONDS)).isTrue();
      assertThat(lanes.stats().getFirst().wakeUps())
          .isLessThanOrEqualTo((long) threads * tasksEach);
    }
  }

  @Test
  void delayedTaskRunsOnItsLaneAndACancelledOneDoesNot() throws Exception {
    try (ThreadLanes lanes = new ThreadLanes(ThreadLanesTest::rethrow)) {
      Lane lane = lanes.lane("test");
      CompletableFuture<String> thread = new CompletableFuture<>();
      List<String> cancelledRan = new ArrayList<>();

      // This runs on the lane, so that the task cannot start before it is cancelled.
      lane.execute(() -> {
        lanes.after(0, lane, () -> cancelledRan.add("ran")).cancel();
        lanes.after(
            TimeUnit.MILLISECONDS.toNanos(5),
            lane,
            () -> thread.complete(Thread.currentThread().getName()));
      });

      assertThat(thread.get(DEADLINE_SECONDS, TimeUnit.SECONDS)).isEqualTo("cairn-test");
      assertThat(cancelledRan).isEmpty();
    }
  }

  @Test
  void earlierTaskCutsTheWaitForALaterOneShort() throws Exception {
    try (ThreadLanes lanes = new ThreadLanes(ThreadLanesTest::rethrow)) {
      Lane lane = lanes.lane("test");
      CompletableFuture<Thread> thread = new CompletableFuture<>();
      var _ = lanes.after(Long.MAX_VALUE, lane, () -> {});
      lane.execute(() -> thread.complete(Thread.currentThread()));
      while (thread.get().getState() != Thread.State.TIMED_WAITING) {
        Thread.onSpinWait();
      }
      CountDownLatch ran = new CountDownLatch(1);

      var _ = lanes.after(1_000_000, lane, ran::countDown);

      assertThat(ran.await(DEADLINE_SECONDS, TimeUnit.SECONDS)).isTrue();
      assertThat(lanes.delayed()).isOne();
    }
  }

  @Test
  void delayedTaskRunsOnALaneThatIsNeverIdle() throws Exception {
    try (ThreadLanes lanes = new ThreadLanes(ThreadLanesTest::rethrow)) {
      Lane lane = lanes.lane("test");
      CountDownLatch ran = new CountDownLatch(1);
      lane.execute(
          new Runnable() {
            @Override
            public void run() {
              if (ran.getCount() > 0) {
                lane.execute(this);
              }
            }
          });

      var _ = lanes.after(1_000_000, lane, ran::countDown);

      boolean hasRun = ran.await(DEADLINE_SECONDS, TimeUnit.SECONDS);
      ran.countDown();
      assertThat(hasRun).isTrue();
    }
  }

  @Test
  void laneOfAnotherSchedulerGetsItsDelayedTask() throws Exception {
    try (ThreadLanes lanes = new ThreadLanes(ThreadLanesTest::rethrow);
        ThreadLanes others = new ThreadLanes(ThreadLanesTest::rethrow)) {
      CompletableFuture<String> thread = new CompletableFuture<>();

      var _ =
          lanes.after(
              1, others.lane("other"), () -> thread.complete(Thread.currentThread().getName()));

      assertThat(thread.get(DEADLINE_SECONDS, TimeUnit.SECONDS)).isEqualTo("cairn-other");
    }
  }

  /** A cancelled task could otherwise retain the entire stream of a disconnected client. */
  @Test
  void cancelledTaskIsForgottenAtOnce() {
    try (ThreadLanes lanes = new ThreadLanes(ThreadLanesTest::rethrow)) {
      Lane lane = lanes.lane("test");
      Scheduler.Cancellable late = lanes.after(TimeUnit.HOURS.toNanos(1), lane, () -> {});
      int before = lanes.delayed();

      late.cancel();

      assertThat(before).isEqualTo(1);
      assertThat(lanes.delayed()).isZero();
    }
  }

  @Test
  void interruptOfOneTaskDoesNotReachTheNext() {
    AtomicBoolean interrupted = new AtomicBoolean(true);
    try (ThreadLanes lanes = new ThreadLanes(ThreadLanesTest::rethrow)) {
      Lane lane = lanes.lane("test");
      lane.execute(() -> Thread.currentThread().interrupt());
      lane.execute(() -> interrupted.set(Thread.interrupted()));
    }

    assertThat(interrupted).isFalse();
  }

  @Test
  void closeRunsQueuedTasks() {
    List<String> ran = new ArrayList<>();
    ThreadLanes lanes = new ThreadLanes(ThreadLanesTest::rethrow);
    lanes.lane("test").execute(() -> ran.add("ran"));

    lanes.close();

    assertThat(ran).containsExactly("ran");
  }

  @Test
  void taskThatThrowsIsReportedAndItsLaneRunsNothingMore() throws Exception {
    CompletableFuture<Throwable> reported = new CompletableFuture<>();
    try (ThreadLanes lanes =
        new ThreadLanes((what, cause) -> {
          reported.complete(cause);
          return new ThreadDeathInTest();
        })) {
      Lane lane = lanes.lane("test");

      lane.execute(() -> {
        throw new IllegalStateException("planted");
      });

      assertThat(reported.get(DEADLINE_SECONDS, TimeUnit.SECONDS)).hasMessage("planted");
    }
  }

  /** The caller frees the lanes' resources as soon as {@code close} returns. */
  @Test
  void closeWaitsForLanesAlsoOnAnInterruptedThread() {
    ThreadLanes lanes = new ThreadLanes(ThreadLanesTest::rethrow);
    Thread closing = Thread.currentThread();
    AtomicBoolean ended = new AtomicBoolean();
    lanes
        .lane("test")
        .execute(() -> {
          while (closing.getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
          }
          ended.set(true);
        });

    closing.interrupt();
    lanes.close();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(ended).isTrue();
  }

  @Test
  void tasksMayBeDelayedWhileTheLanesAreBeingClosed() throws Exception {
    List<Throwable> failures = new CopyOnWriteArrayList<>();
    for (int i = 0; i < 20; i++) {
      ThreadLanes lanes =
          new ThreadLanes((what, cause) -> {
            failures.add(cause);
            return new ThreadDeathInTest();
          });
      CountDownLatch begun = new CountDownLatch(1);
      Lane lane = lanes.lane("test");
      lane.execute(() -> {
        for (int task = 0; task < 20_000; task++) {
          var _ = lanes.after(TimeUnit.HOURS.toNanos(1), lane, () -> {});
          begun.countDown();
        }
      });

      assertThat(begun.await(DEADLINE_SECONDS, TimeUnit.SECONDS)).isTrue();
      lanes.close();
    }

    assertThat(failures).isEmpty();
  }

  private static Error rethrow(String what, Throwable cause) {
    throw new AssertionError(what, cause);
  }

  /** Ends the lane's thread without output. */
  private static final class ThreadDeathInTest extends Error {
    private static final long serialVersionUID = 1L;
  }
}
