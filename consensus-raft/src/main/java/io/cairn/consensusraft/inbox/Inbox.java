// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.inbox;

import io.cairn.spi.consensus.Proposal;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.ThreadSafe;
import java.util.Arrays;
import java.util.EnumSet;
import org.jspecify.annotations.Nullable;

/**
 * The queue of the raft lane. Many threads add items, and the lane takes all of them at once.
 *
 * <p>Two arrays are swapped, so that adding allocates nothing; the lock is held only to add one
 * item or to swap the arrays. The lane is woken only when it is idle: during a sync, any number of
 * items arrive without a system call. Items that can wait ({@link WakeUpPolicy}) do not wake the
 * lane; the lane takes them with the next item, or when it next polls.
 *
 * <p><b>Bound.</b> The number and the total size of proposals are bounded, and proposals beyond the
 * bound are refused. A proposal counts from its arrival until {@link #leave} is called for it. The
 * last eighth of the bound is reserved for clients with few proposals in flight. Everything else is
 * bounded by the work that the member itself has in flight.
 */
@ThreadSafe
public final class Inbox {
  /**
   * Once the queued proposals reach this total size, they form a batch immediately, even if earlier
   * batches are uncommitted.
   */
  public static final int BATCH_BYTES_ENOUGH = 64 << 10;

  /** The type of an item, which decides whether it wakes the lane. */
  private enum Kind {
    /** An event that always wakes the lane. */
    NEWS,
    /** The result of work on one of the member's own lanes. */
    REPORT,
    /**
     * A proposal that may wait to be batched with later proposals. Waiting is allowed only while
     * the total size of the queued proposals is below {@link Inbox#BATCH_BYTES_ENOUGH}.
     */
    PROPOSAL,
    /** A request for a read index. */
    READ
  }

  /**
   * The kinds of events that do not wake the lane by themselves, because another event will wake
   * the lane soon.
   *
   * @param reports results of work on the member's own lanes
   * @param proposals proposals, while they are being collected into a batch
   * @param reads requests for a read index
   */
  public record WakeUpPolicy(boolean reports, boolean proposals, boolean reads) {
    /** The policy under which every event wakes the lane. */
    public static final WakeUpPolicy NONE = new WakeUpPolicy(false, false, false);

    private boolean defers(Kind kind) {
      return switch (kind) {
        case NEWS -> false;
        case REPORT -> reports;
        case PROPOSAL -> proposals;
        case READ -> reads;
      };
    }
  }

  /** The result of offering a proposal. */
  public enum Admission {
    TAKEN,
    OVERLOADED,
    CLOSED
  }

  private static final int INITIAL = 256;

  private final Lane lane;
  private final Runnable drain;
  private final long bytesMax;
  private final int countMax;

  // This lock guards all fields below.
  private final Object lock = new Object();
  private @Nullable Object[] items = new Object[INITIAL];
  private int size;
  // Whether the lane is scheduled. The flag stays true until the first call of drained(), so that
  // the lane is not woken while startup is still running on another thread.
  private boolean scheduled = true;
  private boolean closed;
  private WakeUpPolicy wakeUpPolicy = WakeUpPolicy.NONE;
  // The kinds of items that are in the queue, and the total size of the queued proposals.
  private final EnumSet<Kind> present = EnumSet.noneOf(Kind.class);
  private long gatheredBytes;
  private long bytes;
  private int count;

  /**
   * Creates an empty inbox. After the first call of {@link #drained}, the inbox runs {@code drain}
   * on {@code lane} when items are queued.
   */
  public Inbox(Lane lane, Runnable drain, long bytesMax, int countMax) {
    this.lane = lane;
    this.drain = drain;
    this.bytesMax = bytesMax;
    this.countMax = countMax;
  }

  /**
   * Queues a proposal. {@code item} is the object to queue: either {@code proposal} itself or a
   * wrapper around it.
   */
  public Admission offer(Object item, Proposal proposal) {
    int length = proposal.payload().length();
    boolean wake;
    synchronized (lock) {
      if (closed) {
        return Admission.CLOSED;
      }
      if (exceeds(length, countMax, bytesMax)
          || (exceeds(length, countMax - countMax / 8, bytesMax - bytesMax / 8)
              && proposal.isFromBusyClient())) {
        return Admission.OVERLOADED;
      }
      count++;
      bytes += length;
      gatheredBytes += length;
      boolean gathers = item instanceof Proposal && gatheredBytes < BATCH_BYTES_ENOUGH;
      wake = put(item, gathers ? Kind.PROPOSAL : Kind.NEWS);
    }
    wake(wake);
    return Admission.TAKEN;
  }

  /**
   * Queues an item that does not count toward the proposal limits. Returns false if the inbox is
   * closed.
   */
  public boolean offer(Object item) {
    boolean wake;
    synchronized (lock) {
      if (closed) {
        return false;
      }
      wake = put(item, item instanceof RaftRequests.Read ? Kind.READ : Kind.NEWS);
    }
    wake(wake);
    return true;
  }

  /**
   * Adds a report from one of the member's own lanes. Reports are accepted even after the inbox is
   * closed.
   */
  public void report(Object item) {
    boolean wake;
    synchronized (lock) {
      wake = put(item, Kind.NEWS);
    }
    wake(wake);
  }

  /**
   * Adds a report. The report does not wake the lane if the current {@link WakeUpPolicy} defers
   * reports.
   */
  public void reportWithoutWaking(Object item) {
    boolean wake;
    synchronized (lock) {
      wake = put(item, Kind.REPORT);
    }
    wake(wake);
  }

  /** Called when proposals have completed, so that they no longer count toward the limit. */
  public void leave(int proposals, long payloadBytes) {
    synchronized (lock) {
      count -= proposals;
      bytes -= payloadBytes;
    }
  }

  /**
   * Hands all queued items to the lane.
   *
   * @param emptied an array whose content is not needed any more; the inbox reuses it
   * @return an array that begins with the queued items and ends with nulls
   */
  public @Nullable Object[] take(@Nullable Object[] emptied) {
    synchronized (lock) {
      @Nullable Object[] taken = items;
      items = emptied;
      size = 0;
      present.clear();
      gatheredBytes = 0;
      return taken;
    }
  }

  /** Creates an empty array to pass to {@link #take}. */
  public static @Nullable Object[] spare() {
    return new Object[INITIAL];
  }

  /**
   * Called when the lane has processed the items that it took. The lane is scheduled again if more
   * items have arrived.
   *
   * @param policy the kinds of events that need not wake the lane
   */
  public void drained(WakeUpPolicy policy) {
    boolean more = false;
    synchronized (lock) {
      wakeUpPolicy = policy;
      for (Kind kind : present) {
        more |= !policy.defers(kind);
      }
      scheduled = more;
    }
    wake(more);
  }

  /** The number of pending proposals. */
  public int waiting() {
    synchronized (lock) {
      return count;
    }
  }

  /**
   * Queues {@code last} and closes the inbox. A closed inbox accepts only reports from the member's
   * own lanes. Returns false if the inbox was already closed.
   */
  public boolean close(Object last) {
    boolean wake;
    synchronized (lock) {
      if (closed) {
        return false;
      }
      closed = true;
      wake = put(last, Kind.NEWS);
    }
    wake(wake);
    return true;
  }

  /**
   * Whether a further proposal would exceed the limits. A single proposal of any size is accepted
   * when no other is pending.
   */
  private boolean exceeds(int length, int countLimit, long bytesLimit) {
    return count >= countLimit || (count > 0 && bytes + length > bytesLimit);
  }

  private boolean put(Object item, Kind kind) {
    if (size == items.length) {
      items = Arrays.copyOf(items, size * 2);
    }
    items[size++] = item;
    present.add(kind);
    if (scheduled || wakeUpPolicy.defers(kind)) {
      return false;
    }
    scheduled = true;
    return true;
  }

  private void wake(boolean needed) {
    if (needed) {
      lane.execute(drain);
    }
  }
}
