// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.store.Bytes;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Finds out whether {@code reclaim} blocks commits and reads for its whole duration (S10).
 *
 * <p>An engine may hold its commit lock for short steps, and a busy machine may stall any thread. A
 * reclaim therefore counts as blocking only if one operation was stalled for nearly the entire
 * reclaim. The probe runs several reclaims, and an engine fails only if most of them block.
 */
final class ReclaimProbe {
  private static final int ROUNDS_TO_DECIDE = 3;
  private static final int RECORDS_PER_ROUND = 4096;
  private static final int RECORDS_PER_BATCH = 256;
  private static final int VALUE_BYTES = 4096;
  private static final double BLOCKED_SHARE = 0.8;
  private static final Duration BETWEEN_OPERATIONS = Duration.ofMillis(1);

  /** The shortest stall that counts as blocking if the thread waited for a JVM lock. */
  private static final Duration WAIT_MIN = Duration.ofMillis(20);

  /**
   * The shortest stall that counts as blocking if the thread did not wait for a JVM lock. Such a
   * stall may come from a native lock, but the machine may also just be busy. The threshold is
   * therefore higher than {@link #WAIT_MIN}.
   */
  private static final Duration STALL_MIN = Duration.ofMillis(500);

  /** The interval between two {@link System#nanoTime} readings. */
  private record Span(long from, long to) {
    long overlap(Span other) {
      return Math.min(to, other.to) - Math.max(from, other.from);
    }
  }

  private record Operation(Span span, boolean waited) {
    boolean wasBlockedBy(Span reclaim) {
      long stall = span.overlap(reclaim);
      return stall >= (waited ? WAIT_MIN : STALL_MIN).toNanos()
          && stall >= BLOCKED_SHARE * (reclaim.to() - reclaim.from());
    }
  }

  private final StorageEngine engine;
  private final SplittableRandom random = new SplittableRandom(10);
  private int records;

  ReclaimProbe(StorageEngine engine) {
    this.engine = engine;
  }

  void requireThatWorkContinues() throws InterruptedException, ExecutionException {
    List<Long> blockedMillis = new ArrayList<>();
    for (int served = 0; served < ROUNDS_TO_DECIDE; ) {
      makeGarbage();
      FutureTask<Span> reclaiming = new FutureTask<>(() -> timed(engine::reclaim));
      List<Operation> operations = workUntilEnd(Thread.ofPlatform().start(reclaiming));
      Span reclaim = reclaiming.get();
      if (reclaim.to() - reclaim.from() < WAIT_MIN.toNanos()) {
        return; // The reclaim was too short to block anything.
      }
      if (operations.stream().noneMatch(operation -> operation.wasBlockedBy(reclaim))) {
        served++;
        continue;
      }
      blockedMillis.add(Duration.ofNanos(reclaim.to() - reclaim.from()).toMillis());
      if (blockedMillis.size() == ROUNDS_TO_DECIDE) {
        throw new AssertionError(
            "each reclaim blocked a commit or a read for its whole duration (ms): "
                + blockedMillis);
      }
    }
  }

  /** Writes 16 MiB, and deletes the first half of the records. */
  private void makeGarbage() {
    for (int end = records + RECORDS_PER_ROUND; records < end; ) {
      List<Mutation> batch = new ArrayList<>();
      while (batch.size() < RECORDS_PER_BATCH) {
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        batch.add(
            new Mutation.Put(
                StorageSuite.ASCENDING, StorageSuite.numbered(records++), Bytes.of(value)));
      }
      engine.commit(batch);
    }
    engine.barrier();
    Bytes kept = StorageSuite.numbered(records - RECORDS_PER_ROUND / 2);
    engine.commit(List.of(new Mutation.DeleteRange(StorageSuite.ASCENDING, Bytes.EMPTY, kept)));
    engine.barrier();
  }

  private List<Operation> workUntilEnd(Thread reclaimer) throws InterruptedException {
    List<Operation> operations = new ArrayList<>();
    try {
      while (!reclaimer.join(BETWEEN_OPERATIONS)) {
        long waits = waits();
        Span span =
            timed(() -> {
              StorageSuite.commit(engine, StorageSuite.put(StorageSuite.ANY, "k", "v"));
              var _ = StorageSuite.get(engine, StorageSuite.ANY, StorageSuite.text("k"));
            });
        operations.add(new Operation(span, waits() > waits));
      }
    } finally {
      reclaimer.join();
    }
    return operations;
  }

  private static Span timed(Runnable work) {
    long from = System.nanoTime();
    work.run();
    return new Span(from, System.nanoTime());
  }

  /** The number of times that the current thread has waited or been blocked. */
  private static long waits() {
    ThreadInfo thread =
        Objects.requireNonNull(
            ManagementFactory.getThreadMXBean().getThreadInfo(Thread.currentThread().threadId()));
    return thread.getBlockedCount() + thread.getWaitedCount();
  }
}
