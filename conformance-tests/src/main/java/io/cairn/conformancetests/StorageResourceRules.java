// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import static io.cairn.conformancetests.internal.Scratch.fileSizes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Uninterruptibles;
import io.cairn.conformancetests.explore.Contents;
import io.cairn.conformancetests.report.BrokenRule;
import io.cairn.conformancetests.report.Remark;
import io.cairn.conformancetests.report.TestsRule;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Bytes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The cost of operations, and the rules for space (S10) and for closing (S11). */
abstract class StorageResourceRules extends StorageContentRules {
  /** Enough entries for a reclaim to be stopped before its end. */
  static final int STOPPED_ENTRIES = 10_007;

  private static final int CLOSED_VIEWS = 20_000;
  private static final int LOOKS = 100;
  private static final Duration BETWEEN_LOOKS = Duration.ofMillis(1);
  private static final long RUNNING_NANOS_MAX = 10_000_000_000L;

  /** What keeps an engine from removing deleted entries at once. */
  enum Delay {
    OPEN_VIEW,
    RESTART
  }

  @Nested
  @DisplayName("The cost of an operation does not depend on what it leaves alone")
  class Cost {
    /** The contract allows a slow engine, so this is a caveat. */
    @Test
    @TestsRule(StorageRules.S1)
    void growthWithTheStoreIsReported(TestReporter reporter) {
      StorageEngine small = filled("small", CostProbe.FEW_ENTRIES);
      StorageEngine large = filled("large", CostProbe.MANY_ENTRIES);

      List<String> costlier = new ArrayList<>(CostProbe.costlier(small, large));
      close(small);
      close(large);
      if (CostProbe.isCostlier(
          () -> close(open(subdirectory("small"), TABLES)),
          () -> close(open(subdirectory("large"), TABLES)))) {
        costlier.add("open and close");
      }

      if (!costlier.isEmpty()) {
        Remark.CAVEAT.publish(reporter, "the cost of " + costlier + " grows with the store");
      }
    }

    @Test
    @TestsRule(StorageRules.S11)
    void closedViewsCostNothing() {
      StorageEngine used = filled("used", CostProbe.FEW_ENTRIES);
      for (int i = 0; i < CLOSED_VIEWS; i++) {
        CostProbe.step(used, view -> view.scan(ANY, numbered(0), numbered(1)));
      }

      assertThat(CostProbe.costlierCommits(filled("new", CostProbe.FEW_ENTRIES), used))
          .as(
              "the operations that cost over %d times as much after %d views and cursors were"
                  + " closed; the engine probably still holds them",
              CostProbe.FACTOR_MAX, CLOSED_VIEWS)
          .isEmpty();
    }

    private StorageEngine filled(String name, int entries) {
      return CostProbe.fill(open(subdirectory(name), TABLES), entries);
    }
  }

  @Nested
  @TestsRule(StorageRules.S10)
  @DisplayName("S10 freed space is reused, and reclaiming does not block other work")
  class Space {
    /** These tests need long values, so an engine that cuts them would seem to misuse space. */
    @RegisterExtension
    final TestExecutionExceptionHandler lengthsFirst =
        (_, thrown) -> {
          new LengthProbe(backend(), subdirectory("lengths")).examine();
          throw thrown;
        };

    @ParameterizedTest
    @EnumSource
    @Timeout(value = 30, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void sizeLevelsOffWithoutReclaim(SpaceProbe.Turnover turnover, TestReporter reporter) {
      StorageEngine engine = open();
      SpaceProbe probe = new SpaceProbe(engine, directory(), turnover);

      Remark.EXAMINED.publish(reporter, probe.requireThatSizeLevelsOff());

      if (durable(reporter)) {
        close(engine);
        Contents.of(open(), TABLES)
            .findDifference(probe.expected())
            .ifPresent(difference -> {
              throw new BrokenRule(
                  StorageRules.S4, "after a long turnover, a barrier and a reopen, " + difference);
            });
      }
    }

    @Test
    void sizeFollowsTheContentAcrossAReopen(TestReporter reporter) {
      StorageEngine engine = open();
      TABLES.stream()
          .map(table ->
              List.<Mutation>of(
                  new Mutation.Put(table, text("k"), noise(1 << 20, table.name().length()))))
          .forEach(engine::commit);
      engine.barrier();
      if (durable(reporter)) {
        close(engine);
        engine = open();
      }
      assertThat(engine.size().inUseBytes())
          .as("the bytes in use after 3 MiB of random values, a barrier and a reopen")
          .isGreaterThanOrEqualTo(3L << 20);

      commit(engine, delete(ANY, "k"), deleteRange(OTHER, "", ""), delete(ASCENDING, "k"));
      engine.barrier();
      engine.reclaim();

      if (engine.size().inUseBytes() >= 1 << 20) {
        Remark.CAVEAT.publish(
            reporter, "deleted entries can still count as in use after a reclaim");
      }
    }

    /** An estimate from the number of entries misses this deletion. */
    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void largeValuesAmongSmallOnesStopCountingWhenTheyAreDeleted() {
      StorageEngine engine = open();
      List<Mutation> deletions = new ArrayList<>();
      for (int first = 0; first < 32_000; first += 2000) {
        List<Mutation> puts = new ArrayList<>();
        for (int i = first; i < first + 2000; i++) {
          boolean isLarge = i % 100 == 0;
          puts.add(new Mutation.Put(ASCENDING, numbered(i), noise(isLarge ? 200_000 : 20, i)));
          if (isLarge) {
            deletions.add(new Mutation.Delete(ASCENDING, numbered(i)));
          }
        }
        engine.commit(puts);
      }
      engine.barrier();
      // Otherwise a merge that is still due could remove the values by chance.
      engine.reclaim();
      long before = engine.size().inUseBytes();

      engine.commit(deletions);
      engine.barrier();

      if (!SpaceProbe.await(
          engine, SpaceProbe.patience(), () -> engine.size().inUseBytes() <= before / 2)) {
        throw new BrokenRule(
            StorageRules.S10,
            "320 values of 200 kB were deleted among 32,000 of 20 bytes, but %d of %d MiB are still in use after %d s (-D%s).\nAt least half must stop counting without reclaim, because the quota follows inUseBytes."
                .formatted(
                    engine.size().inUseBytes() >> 20,
                    before >> 20,
                    SpaceProbe.patience().toSeconds(),
                    SpaceProbe.SECONDS));
      }
    }

    /** An engine that looks for garbage only in a commit misses its chance here. */
    @ParameterizedTest
    @EnumSource
    @Timeout(value = 30, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void deletedEntriesStopCountingAfterADelay(Delay delay) {
      StorageEngine first = open();
      first.commit(
          IntStream.range(0, 64)
              .<Mutation>mapToObj(i -> new Mutation.Put(ASCENDING, numbered(i), noise(1 << 18, i)))
              .toList());
      first.barrier();
      long before = first.size().inUseBytes();
      try (var _ = delay == Delay.OPEN_VIEW ? first.view() : null) {
        first.commit(
            IntStream.range(1, 64)
                .<Mutation>mapToObj(i -> new Mutation.Delete(ASCENDING, numbered(i)))
                .toList());
        first.barrier();
      }
      if (delay == Delay.RESTART) {
        close(first);
      }
      StorageEngine engine = delay == Delay.RESTART ? open() : first;

      assertThat(
              SpaceProbe.await(
                  engine, SpaceProbe.patience(), () -> engine.size().inUseBytes() <= before / 2))
          .as(
              "whether inUseBytes has halved within %d s (-D%s), when 63 of 64 values are deleted",
              SpaceProbe.patience().toSeconds(), SpaceProbe.SECONDS)
          .isTrue();
    }

    @Test
    void filesDoNotPileUpAcrossRestarts(TestReporter reporter) {
      int[] files = new int[12];
      for (int i = 0; i < files.length; i++) {
        close(open());
        files[i] = fileSizes(directory()).size();
      }

      if (files[11] - files[5] >= 6) {
        Remark.CAVEAT.publish(reporter, "each open leaves another file");
      }
    }

    @Test
    void stopReclaimingDoesNotWaitForACommit() throws Exception {
      StorageEngine engine = open();
      FutureTask<Void> stopping = new FutureTask<>(engine::stopReclaiming, null);
      AtomicBoolean returned = new AtomicBoolean();

      engine.commit(
          BreakingBatch.thatRuns(
              () -> {
                Uninterruptibles.joinUninterruptibly(
                    Thread.ofPlatform().start(stopping), Duration.ofNanos(RUNNING_NANOS_MAX));
                returned.set(stopping.isDone());
              },
              put(ANY, "a", "1")));

      stopping.get();
      assertThat(returned).as("stopReclaiming returned during the commit").isTrue();
    }

    @Test
    void reclaimThatIsStoppedHalfwayLosesNothing(TestReporter reporter) throws Exception {
      StorageEngine engine = open();
      List<Mutation> puts = new ArrayList<>();
      List<Mutation> deletions = new ArrayList<>();
      for (int i = 0; i < 2 * STOPPED_ENTRIES; i++) {
        puts.add(new Mutation.Put(ANY, numbered(i), noise(256, i)));
        if (i % 2 == 0) {
          deletions.add(new Mutation.Delete(ANY, numbered(i)));
        }
      }
      engine.commit(puts);
      engine.barrier();
      engine.commit(deletions);

      Future<Void> reclaim = startWriting(engine::reclaim);
      engine.stopReclaiming();
      reclaim.get();
      List<Mutation> later = List.of(put(OTHER, "later", "1"));
      engine.commit(later);
      engine.barrier();

      if (durable(reporter)) {
        close(engine);
        engine = open();
      }
      Contents expected = Contents.EMPTY.after(puts).after(deletions).after(later);
      assertThat(Contents.of(engine, TABLES).findDifference(expected)).isEmpty();
    }

    @Test
    void sizeGrowsWithContent() {
      StorageEngine engine = open();
      byte[] noise = new byte[1 << 20];
      for (int i = 0; i < 4; i++) {
        new SplittableRandom(i).nextBytes(noise);
        commit(engine, new Mutation.Put(ASCENDING, numbered(i), Bytes.of(noise.clone())));
      }
      engine.barrier();

      assertThat(engine.size().inUseBytes())
          .as("the bytes in use after 4 MiB of random values and a barrier")
          .isBetween(4L << 20, 8L << 20);
      assertThat(engine.size().allocatedBytes())
          .as("the allocated bytes after 4 MiB of random values and a barrier")
          .isGreaterThanOrEqualTo(4L << 20);
    }

    @Test
    void reclaimingDoesNotBlockCommitsOrReads() throws Exception {
      new ReclaimProbe(open()).requireThatWorkContinues();
    }
  }

  @Nested
  @TestsRule(StorageRules.S11)
  @DisplayName("S11 close waits for running work, is idempotent, and releases all resources")
  class Closing {
    @Test
    void closingTwiceIsHarmless() {
      StorageEngine engine = open();
      close(engine);

      assertThatCode(engine::close).doesNotThrowAnyException();
    }

    @Test
    void aClosedEngineRefuses() {
      StorageEngine engine = open();
      commit(engine, put(ANY, "a", "1"));
      engine.barrier();
      close(engine);

      assertThatThrownBy(() -> commit(engine)).isInstanceOf(StorageException.Refused.class);
      assertThatThrownBy(engine::view).isInstanceOf(StorageException.Refused.class);
      assertThatThrownBy(engine::barrier).isInstanceOf(StorageException.Refused.class);
      assertThatThrownBy(engine::size).isInstanceOf(StorageException.Refused.class);
      assertThatThrownBy(engine::reclaim).isInstanceOf(StorageException.Refused.class);
      assertThatThrownBy(() -> commit(engine, put(ANY, "a", "2")))
          .isInstanceOf(StorageException.Refused.class);
    }

    @Test
    void aClosedViewRefusesAndMayBeClosedAgain() {
      StorageEngine engine = open();
      commit(engine, put(ANY, "a", "1"));
      StorageView view = engine.view();
      view.close();

      assertThatThrownBy(() -> get(view, ANY, text("a")))
          .isInstanceOf(StorageException.Refused.class);
      assertThatThrownBy(() -> content(view, ANY)).isInstanceOf(StorageException.Refused.class);
      assertThatThrownBy(() -> drain(view.scanReverse(ANY, Bytes.EMPTY, Bytes.EMPTY)))
          .isInstanceOf(StorageException.Refused.class);
      assertThatThrownBy(() -> content(view, OTHER)).isInstanceOf(StorageException.Refused.class);
      assertThatCode(view::close).doesNotThrowAnyException();
    }

    /** The caller breaks S11 here, but a native engine must not crash the process for that. */
    @Test
    void viewThatOutlivesItsEngineWorksOrFails() {
      StorageEngine engine = open();
      commit(engine, put(ANY, "a", "1"));

      try (StorageView view = engine.view();
          Cursor cursor = view.scan(ANY, Bytes.EMPTY, Bytes.EMPTY)) {
        close(engine);
        assertThat(drain(cursor)).containsOnlyKeys("a");
      } catch (StorageException e) {
        assertThat(e).isNotInstanceOf(StorageException.Damaged.class);
      }

      assertThatCode(() -> open()).as("the directory is free").doesNotThrowAnyException();
    }

    @Test
    void viewThatIsOpenedDuringCloseIsCompleteOrFails() throws Exception {
      int rounds = Effort.scale(descriptor().offers(StorageBackend.DURABLE) ? 50 : 2000);
      for (int round = 0; round < rounds; round++) {
        StorageEngine engine = open();
        commit(engine, put(ANY, "a", "1"));
        CountDownLatch reading = new CountDownLatch(1);
        AtomicBoolean closed = new AtomicBoolean();
        FutureTask<Void> reader =
            new FutureTask<>(
                () -> {
                  try {
                    for (; !closed.get(); reading.countDown()) {
                      assertThat(get(engine, ANY, text("a"))).isEqualTo(text("1"));
                    }
                  } catch (StorageException e) {
                    assertThat(e).isNotInstanceOf(StorageException.Damaged.class);
                  } finally {
                    reading.countDown();
                  }
                },
                null);
        Thread.ofPlatform().start(reader);
        reading.await();

        try {
          close(engine);
        } finally {
          closed.set(true);
        }

        reader.get(); // This rethrows a failure of a read.
      }
    }

    @Test
    void closedEnginesLeaveNoOpenFiles() {
      explorer().replay();
    }

    @Test
    void closedEnginesLeaveNoThreads() throws Exception {
      int engines = 8;
      close(open()); // A backend may start threads that all its engines share.
      ThreadGroup group = new ThreadGroup("engines");
      FutureTask<Void> using =
          new FutureTask<>(
              () -> {
                for (int i = 0; i < engines; i++) {
                  StorageEngine engine = open();
                  commit(engine, put(ANY, "a", "1"));
                  engine.barrier();
                  engine.reclaim();
                  close(engine);
                }
              },
              null);

      Thread.ofPlatform().group(group).start(using).join();
      using.get();

      Thread[] left = new Thread[engines];
      if (group.enumerate(left) == engines) {
        assertThat(left[0].join(Duration.ofNanos(RUNNING_NANOS_MAX)))
            .as("%s ends", left[0])
            .isTrue();
      }
    }

    @Test
    void closeWaitsForARunningBarrier() throws Exception {
      for (int round = 0; round < Math.min(5, Effort.scale(5)); round++) {
        StorageEngine engine = open();
        commit(engine, new Mutation.Put(ANY, text("large"), noise(4 << 20, round)));
        Future<Void> barrier = startWriting(engine::barrier);

        close(engine);
        Map<Path, Long> atClose = fileSizes(directory());

        awaitUnlessRefused(barrier);
        assertThat(fileSizes(directory()))
            .as("the files after close has returned")
            .isEqualTo(atClose);
      }
    }

    @Test
    void reclaimOfAClosedEngineDoesNotHarmTheNextEngine(TestReporter reporter) throws Exception {
      StorageEngine engine = open();
      commit(engine, put(ANY, "a", "1"));
      engine.barrier();
      commit(engine, delete(ANY, "a"), new Mutation.Put(OTHER, text("large"), noise(4 << 20, 0)));
      Future<Void> reclaim = startWriting(engine::reclaim);

      close(engine);
      StorageEngine next;
      try {
        next = open();
      } catch (StorageException.InUse _) {
        awaitUnlessRefused(reclaim); // The reclaim may keep the directory until it returns.
        next = open();
      }
      commit(next, delete(OTHER, "large"), put(ANY, "a", "2"));
      next.barrier();
      awaitUnlessRefused(reclaim);
      close(next);

      assertThat(get(open(), ANY, text("a"))).isEqualTo(durable(reporter) ? text("2") : null);
    }

    private static void awaitUnlessRefused(Future<Void> work) throws InterruptedException {
      try {
        work.get();
      } catch (ExecutionException e) {
        assertThat(e).cause().isInstanceOf(StorageException.Refused.class);
      }
    }

    @Test
    void closeWaitsForARunningCommit() throws Exception {
      StorageEngine engine = open();
      AtomicBoolean closedDuringCommit = new AtomicBoolean();
      Thread closer = Thread.ofPlatform().unstarted(() -> close(engine));
      List<Mutation> batch =
          BreakingBatch.thatRuns(
              () -> {
                // An engine may read its batch more than once.
                if (closer.getState() == Thread.State.NEW) {
                  closer.start();
                  closedDuringCommit.set(ends(closer));
                }
              },
              put(ANY, "a", "1"),
              put(ANY, "b", "1"));

      boolean committed = true;
      try {
        engine.commit(batch);
      } catch (StorageException.Refused e) {
        // The test calls close() while the engine is reading the batch. An engine may read the
        // batch before it begins the commit. In that case close() can win the race, and the engine
        // correctly refuses the commit.
        committed = false;
      }
      closer.join();

      // If the commit succeeded, close must have waited for it.
      assertThat(closedDuringCommit.get() && committed)
          .as("whether close returned during a commit that then succeeded")
          .isFalse();
    }

    /**
     * Closes the engine while it is reclaiming space. Reclaiming takes a long time, so it may still
     * be in progress when a server is stopped.
     */
    @Test
    void reclaimingIsRefusedOnceTheEngineCloses() throws Exception {
      StorageEngine engine = open();
      for (int i = 0; i < 100; i++) {
        commit(engine, new Mutation.Put(ASCENDING, numbered(i), text("v")));
      }
      engine.barrier();
      CountDownLatch begun = new CountDownLatch(1);
      AtomicBoolean closed = new AtomicBoolean();
      FutureTask<Void> reclaiming =
          new FutureTask<>(
              () -> {
                for (boolean last = false; !last; begun.countDown()) {
                  last = closed.get();
                  engine.reclaim();
                }
              },
              null);
      Thread reclaimer = Thread.ofPlatform().start(reclaiming);
      while (begun.getCount() > 0 && reclaimer.isAlive()) {
        Thread.onSpinWait();
      }

      close(engine);
      closed.set(true);

      assertThatThrownBy(reclaiming::get).hasCauseInstanceOf(StorageException.Refused.class);
    }
  }

  /** Starts work on another thread, and returns when it has changed a file or is done. */
  private Future<Void> startWriting(Runnable work) {
    Path directory = directory();
    Map<Path, Long> before = fileSizes(directory);
    FutureTask<Void> task = new FutureTask<>(work, null);
    Thread.ofPlatform().start(task);
    while (!task.isDone() && fileSizes(directory).equals(before)) {
      Thread.onSpinWait();
    }
    return task;
  }

  /**
   * Waits for {@code thread}, and returns true if it terminates. Returns false if the thread
   * appears to be blocked by the test, that is, if 100 consecutive polls find it waiting. Shorter
   * waits, such as for class loading, are ignored.
   */
  private static boolean ends(Thread thread) {
    try {
      return watchUntilItEndsOrWaits(thread);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for a thread", e);
    }
  }

  private static boolean watchUntilItEndsOrWaits(Thread thread) throws InterruptedException {
    long deadline = System.nanoTime() + RUNNING_NANOS_MAX;
    int waiting = 0;
    while (waiting < LOOKS && System.nanoTime() < deadline) {
      if (thread.join(BETWEEN_LOOKS)) {
        return true;
      }
      waiting = thread.getState() == Thread.State.RUNNABLE ? 0 : waiting + 1;
    }
    return false;
  }
}
