// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.admission;

import io.cairn.kernel.index.IndexRoot;
import io.cairn.kernel.state.State;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.kernel.state.StateStore;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageSize;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Knows how full the store is: the smaller of the bytes that the kernel retains and those that the
 * engine uses (decision 073).
 *
 * <p>The first figure is exact, follows each applied entry, and is the same on every backend. The
 * second credits an engine for its compression. Reading it may block, so the account keeps the last
 * reading, and adds what the engine had not received by then.
 *
 * <p>A cleanup makes an engine grow before it shrinks, first by the deletions and then by the
 * compaction. That must not fill the store, so only puts and leases can raise the second figure.
 */
@ThreadSafe
public final class SpaceAccount {
  /** What a lease counts, as in etcd. */
  static final long LEASE_BYTES = 64;

  /** What members, users and counters count. Tools take a size of 0 for a missing one. */
  private static final long OTHER_BYTES = 4096;

  /** The storage contract allows several readings a second. */
  private static final long READING_NANOS = 100_000_000;

  /**
   * The engine's size at some time.
   *
   * @param receivedBytes what the puts and leases counted that the engine had received by then
   */
  private record Reading(StateStore store, long bytes, long receivedBytes, long nanos) {}

  private final StatePublisher statePublisher;
  private final StorageEngine engine;
  private final LongSupplier committedPutBytes;
  private final IntSupplier leases;
  private final TimeSource time;
  private final boolean isOnHeap;

  // Any thread may replace it. Each reading is consistent in itself, so the last writer may win.
  private volatile @Nullable Reading reading;

  /**
   * Creates the account.
   *
   * @param committedPutBytes what the puts count that the engine has received
   * @param isOnHeap whether the engine keeps its data on the heap. All its bytes count then, and
   *     reading them does not block
   */
  public SpaceAccount(
      StatePublisher statePublisher,
      StorageEngine engine,
      LongSupplier committedPutBytes,
      IntSupplier leases,
      TimeSource time,
      boolean isOnHeap) {
    this.isOnHeap = isOnHeap;
    this.statePublisher = statePublisher;
    this.engine = engine;
    this.committedPutBytes = committedPutBytes;
    this.leases = leases;
    this.time = time;
  }

  /** What the store would count on an engine without compression. */
  public long retainedBytes() {
    return statePublisher.state().index().recordBytes() + leaseBytes() + OTHER_BYTES;
  }

  /** What the quota counts. It may be too high, unless the account {@link #isCurrent}. */
  long usedBytes() {
    State state = statePublisher.state();
    if (isOnHeap) {
      return state.index().putBytes() - committedPutBytes.getAsLong() + engine.size().inUseBytes();
    }
    Reading last = readingOf(state);
    return last == null
        ? retainedBytes()
        : Math.min(retainedBytes(), last.bytes() + addedBytes(state) - last.receivedBytes());
  }

  boolean isCurrent() {
    Reading last = readingOf(statePublisher.state());
    return last != null && time.nanos() - last.nanos() < READING_NANOS;
  }

  /**
   * Reads the engine's size, which may block.
   *
   * @return the size of the engine's files, and what the quota counts
   */
  public StorageSize measure() {
    State state = statePublisher.state();
    Reading last = readingOf(state);
    long received = committedPutBytes.getAsLong() + leaseBytes();
    StorageSize size = engine.size();
    long bytes =
        last == null
            ? size.inUseBytes() - deletionBytes(state.index(), size.inUseBytes())
            : Math.min(size.inUseBytes(), last.bytes() + received - last.receivedBytes());
    reading = new Reading(state.store(), bytes, received, time.nanos());
    return new StorageSize(size.allocatedBytes(), Math.min(size.allocatedBytes(), usedBytes()));
  }

  /**
   * Estimates what deletions take of the engine, for a member that starts during a cleanup. A
   * deletion takes at most its own size, and no more than an average record.
   */
  private static long deletionBytes(IndexRoot index, long inEngine) {
    double part = (double) index.deletions() / Math.max(1, index.records());
    return Math.min(index.deletionBytes(), (long) (inEngine * part));
  }

  /** Grows by what each put or lease counts. */
  private long addedBytes(State state) {
    return state.index().putBytes() + leaseBytes();
  }

  private long leaseBytes() {
    return LEASE_BYTES * leases.getAsInt();
  }

  /** A snapshot from another member replaces the engine. */
  private @Nullable Reading readingOf(State state) {
    Reading last = reading;
    return last != null && last.store() == state.store() ? last : null;
  }
}
