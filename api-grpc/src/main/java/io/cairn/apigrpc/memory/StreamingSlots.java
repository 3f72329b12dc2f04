// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.cairn.spi.environment.ThreadSafe;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Bounds the number of responses that are sent in parts; further calls wait in a queue.
 *
 * <p>A response of any length holds only one or two parts in memory, so this bound also limits
 * memory use. A client keeps its slot as long as it continues to read the response. A client that
 * has read nothing for a while is cut off, but only if other calls wait.
 */
@ThreadSafe
public final class StreamingSlots {

  private final int atOnce;

  /**
   * How long a client may stall before it is cut off, if other calls are waiting. Detecting the
   * stall may take up to twice this long.
   */
  private final long stalledMillis;

  private final Budget budget = new Budget(this::fits, Budget.WAITING_MAX);

  /** The slots whose calls have begun to send, and the actions that end those calls. */
  @GuardedBy("budget")
  private final Map<Slot, Runnable> sending = new LinkedHashMap<>();

  /** The sending slots whose clients have read nothing since the last check. */
  @GuardedBy("budget")
  private final Set<Slot> idle = new HashSet<>();

  StreamingSlots(int atOnce, long stalledMillis) {
    this.atOnce = atOnce;
    this.stalledMillis = stalledMillis;
  }

  /** A permit that allows one call to send its response in parts. */
  public final class Slot {
    private final EventExecutor loop;
    private final Budget.Share share = budget.newShare();

    private Slot(EventExecutor loop) {
      this.loop = loop;
    }

    /**
     * Requests a slot. The returned future completes when the slot is granted. It fails if the
     * queue is full or the call ends first.
     */
    CompletableFuture<Void> await() {
      CompletableFuture<Void> granted = share.await(1);
      budget.checkWhileAwaited(loop, stalledMillis, StreamingSlots.this::cutOffStalled);
      return granted;
    }

    /**
     * Called when sending begins. From then on, a slow client can delay the calls that are waiting
     * for a slot.
     *
     * @param cutOff ends the call; runs on any event loop
     */
    public void sending(Runnable cutOff) {
      synchronized (budget) {
        if (!share.isEnded()) {
          sending.put(this, cutOff);
        }
      }
    }

    /** Called when the client has read another part of the response. */
    public void progressed() {
      synchronized (budget) {
        idle.remove(this);
      }
    }

    /** Called when the call has ended. */
    void end() {
      share.end();
      synchronized (budget) {
        sending.remove(this);
        idle.remove(this);
      }
    }
  }

  /**
   * Creates a slot for a call that runs on {@code loop}. The call must still wait for the slot to
   * be granted.
   */
  Slot open(EventExecutor loop) {
    return new Slot(loop);
  }

  private boolean fits(long slots) {
    return budget.used() + slots <= atOnce;
  }

  private void cutOffStalled() {
    List<Runnable> cuts = new ArrayList<>();
    synchronized (budget) {
      for (Map.Entry<Slot, Runnable> each : sending.entrySet()) {
        if (!idle.add(each.getKey())) {
          cuts.add(each.getValue());
        }
      }
    }
    cuts.forEach(Runnable::run);
  }
}
