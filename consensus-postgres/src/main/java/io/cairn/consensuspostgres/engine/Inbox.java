// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.consensus.DropReason;
import io.cairn.spi.environment.ThreadSafe;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Hands proposals and reads over to the journal lane. Any thread may submit them. The inbox also
 * enforces the limits on pending proposals (C6).
 */
@ThreadSafe
final class Inbox {
  /** One eighth of each limit is reserved for clients that have few proposals in flight. */
  private static final int RESERVE = 8;

  /** A linearizable read that is waiting for its read index. */
  record Read(CompletableFuture<Long> index, long deadlineNanos) {}

  private final int countMax;
  private final long bytesMax;
  private final Runnable wake;

  // Guarded by this object's lock.
  private final List<PendingProposal> proposals = new ArrayList<>();
  private final List<Read> reads = new ArrayList<>();
  private int count;
  private long bytes;
  private boolean closed;

  /**
   * Creates the inbox. Whenever it becomes non-empty, it calls {@code wake} without holding its
   * lock.
   */
  Inbox(ConsensusOptions options, Runnable wake) {
    this.countMax = options.waitingProposalsMax();
    this.bytesMax = options.waitingBytesMax();
    this.wake = wake;
  }

  /** Queues a proposal and returns null. If the proposal cannot be queued, returns the reason. */
  @Nullable DropReason offer(PendingProposal proposal, boolean busy) {
    int length = proposal.entry.payload().length();
    boolean first;
    synchronized (this) {
      if (closed) {
        return DropReason.STOPPED;
      }
      if (count >= limit(countMax, busy) || (count > 0 && bytes + length > limit(bytesMax, busy))) {
        return DropReason.OVERLOADED;
      }
      count++;
      bytes += length;
      first = isEmpty();
      proposals.add(proposal);
    }
    if (first) {
      wake.run();
    }
    return null;
  }

  /** Queues a read, unless the inbox is closed. */
  boolean offer(Read read) {
    boolean first;
    synchronized (this) {
      if (closed) {
        return false;
      }
      first = isEmpty();
      reads.add(read);
    }
    if (first) {
      wake.run();
    }
    return true;
  }

  /**
   * Moves all queued proposals and reads to the given queues. A proposal counts toward the limits
   * until it is released.
   */
  synchronized void drainTo(FairQueue toProposals, Collection<Read> toReads) {
    proposals.forEach(toProposals::add);
    toReads.addAll(reads);
    proposals.clear();
    reads.clear();
  }

  synchronized void release(int releasedCount, long releasedBytes) {
    count -= releasedCount;
    bytes -= releasedBytes;
  }

  synchronized int pending() {
    return count;
  }

  synchronized void close() {
    closed = true;
  }

  private boolean isEmpty() {
    return proposals.isEmpty() && reads.isEmpty();
  }

  private static long limit(long max, boolean busy) {
    return busy ? max - max / RESERVE : max;
  }
}
