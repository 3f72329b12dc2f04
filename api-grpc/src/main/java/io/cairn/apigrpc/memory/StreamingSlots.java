// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.memory;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the number of responses that are sent in parts; further calls wait in a queue.
 *
 * <p>A response of any length holds only one or two parts in memory, so this bound also limits
 * memory use. A client keeps its slot as long as it continues to read the response. A client that
 * has read nothing for a while is cut off, but only if other calls wait.
 */
@ThreadSafe
public final class StreamingSlots {

  static final int WAITING_MAX = 1024;

  private final int atOnce;

  /**
   * How long a client may stall before it is cut off, if other calls are waiting. Detecting the
   * stall may take up to twice this long.
   */
  private final long stalledMillis;

  // Guarded by this.
  private final Set<Slot> taken = new LinkedHashSet<>();
  private final ArrayDeque<Slot> waiting = new ArrayDeque<>();
  private boolean watched;

  StreamingSlots(int atOnce, long stalledMillis) {
    this.atOnce = atOnce;
    this.stalledMillis = stalledMillis;
  }

  /** A permit that allows one call to send its response in parts. */
  public final class Slot {
    private final EventExecutor loop;
    private final CompletableFuture<Void> begin = new CompletableFuture<>();
    // Guarded by the enclosing StreamingSlots.
    private @Nullable Runnable cut;
    private long parts;
    private long partsSeen = -1;
    private boolean ended;

    private Slot(EventExecutor loop) {
      this.loop = loop;
    }

    /**
     * Requests a slot. The returned future completes when the slot is granted. It fails if the
     * queue is full or the call ends first.
     */
    CompletableFuture<Void> await() {
      synchronized (StreamingSlots.this) {
        if (ended) {
          begin.completeExceptionally(new StoreException(new Reason.CallCanceled()));
        } else if (taken.size() < atOnce) {
          taken.add(this);
          begin.complete(null);
        } else if (waiting.size() == WAITING_MAX) {
          begin.completeExceptionally(ResponseMemoryLimiter.exhausted());
        } else {
          waiting.add(this);
          watch(this);
        }
      }
      return begin;
    }

    /**
     * Called when sending begins. From then on, a slow client can delay the calls that are waiting
     * for a slot.
     *
     * @param cutOff ends the call; runs on any event loop
     */
    public void sending(Runnable cutOff) {
      synchronized (StreamingSlots.this) {
        cut = cutOff;
      }
    }

    /** Called when the client has read another part of the response. */
    public void progressed() {
      synchronized (StreamingSlots.this) {
        parts++;
      }
    }

    /** Called when the call has ended. */
    void end() {
      Slot next;
      synchronized (StreamingSlots.this) {
        ended = true;
        next = taken.remove(this) ? waiting.poll() : null;
        if (next != null) {
          taken.add(next);
        }
        waiting.remove(this);
      }
      begin.completeExceptionally(new StoreException(new Reason.CallCanceled()));
      if (next != null) {
        next.begin.complete(null);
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

  /**
   * Schedules a check for stalled clients. The check runs on the event loop of {@code waits}, a
   * slot that has not been granted yet.
   */
  private void watch(Slot waits) {
    if (!watched) {
      watched = true;
      var _ = waits.loop.schedule(this::cutOffStalled, stalledMillis, TimeUnit.MILLISECONDS);
    }
  }

  private void cutOffStalled() {
    List<Runnable> cuts = new ArrayList<>();
    synchronized (this) {
      watched = false;
      Slot waits = waiting.peek();
      if (waits == null) {
        return;
      }
      for (Slot slot : taken) {
        Runnable cut = slot.cut;
        if (cut != null && slot.parts == slot.partsSeen) {
          cuts.add(cut);
        }
        slot.partsSeen = cut == null ? -1 : slot.parts;
      }
      watch(waits);
    }
    cuts.forEach(Runnable::run);
  }
}
