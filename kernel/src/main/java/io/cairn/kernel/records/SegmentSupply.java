// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scale;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Allocates the segments of the {@link SecondaryCache} in advance, so that no read waits for the
 * system to provide memory.
 *
 * <p>On a virtual machine, allocating a segment can take as much processor time as thousands of
 * reads from the engine. To limit that cost, the lane pauses after each allocation for twice the
 * time that the allocation took. The cache therefore grows more slowly on such machines.
 */
@ThreadSafe
final class SegmentSupply implements AutoCloseable {
  /**
   * The maximum number of spare segments. Shards fill at the same pace, so all of them may need a
   * segment at the same time.
   */
  private static final int READY_MAX = SecondaryCache.SHARDS;

  static final long BYTES_MAX = (long) READY_MAX * CacheSegment.BYTES;

  private static final int REST_PER_WORK = 2;

  private final Scheduler scheduler;
  private final Lane lane;
  private final TimeSource time;
  private final Queue<CacheSegment> ready = new ConcurrentLinkedQueue<>();

  // Whether an allocation is scheduled or running. The thread that sets this flag schedules the
  // allocation.
  private final AtomicBoolean isFilling = new AtomicBoolean();

  // Whether a segment was requested recently. Shards set this flag, and the lane clears it once a
  // second.
  private volatile boolean isWanted;

  SegmentSupply(Scheduler scheduler, Lane lane, TimeSource time) {
    this.scheduler = scheduler;
    this.lane = lane;
    this.time = time;
  }

  /** Takes an empty segment, which the caller must close. Returns null if none is ready yet. */
  @Nullable CacheSegment poll() {
    CacheSegment segment = ready.poll();
    isWanted = true;
    if (!isFilling.get() && isFilling.compareAndSet(false, true)) {
      lane.execute(this::fill);
    }
    return segment;
  }

  /** Returns the memory used by the preallocated spare segments. */
  long bytes() {
    return (long) ready.size() * Scale.bytes(CacheSegment.BYTES);
  }

  /** Frees the spare segments if no segment has been requested since the last call. */
  void freeIfUnwanted() {
    if (!isWanted) {
      close();
    }
    isWanted = false;
  }

  @Override
  public void close() {
    for (CacheSegment segment = ready.poll(); segment != null; segment = ready.poll()) {
      segment.close();
    }
  }

  private void fill() {
    if (!isWanted || ready.size() >= READY_MAX) {
      isFilling.set(false);
      return;
    }
    long began = time.nanos();
    ready.add(new CacheSegment());
    var _ = scheduler.after((time.nanos() - began) * REST_PER_WORK, lane, this::fill);
  }
}
