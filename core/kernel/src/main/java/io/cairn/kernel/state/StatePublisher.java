// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import io.cairn.internal.Scale;
import io.cairn.spi.environment.ThreadSafe;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the state after each applied batch.
 *
 * <p>{@link #publish} is called by the apply lane alone. Listeners run on that lane after the state
 * is visible and before responses are sent, so they must be short.
 */
@ThreadSafe
public final class StatePublisher {
  /** Called for every published state. */
  @FunctionalInterface
  public interface Listener {
    /**
     * Called when {@code after} has replaced {@code before} as the visible state. Runs on the apply
     * lane.
     */
    void published(State before, State after);
  }

  /**
   * The initial pruning threshold. Abandoned waiters are first removed when the queue reaches this
   * size.
   */
  private static final int WAITERS_KEPT = 1024;

  private record Waiter(
      long index, BooleanSupplier ended, Consumer<State> action, Runnable dropped) {}

  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  // Guarded by its own monitor. A reader takes the lock to register as a waiter. publish() takes
  // the lock only if there are waiters.
  private final PriorityQueue<Waiter> waiters =
      new PriorityQueue<>(Comparator.comparingLong(Waiter::index));
  // Guarded by `waiters`. The queue is pruned when it reaches this size. After each pruning, the
  // threshold is set to twice the remaining size.
  private int pruneThreshold = Scale.count(WAITERS_KEPT);
  // Written under the lock of `waiters`, but read without the lock. The unlocked read cannot cause
  // a lost wake-up: if a waiter is added before publish() reads this flag, publish() sees the
  // waiter. A waiter that is added later checks the state itself.
  private volatile boolean anyWaiters;
  // Written by the apply lane only; one volatile write publishes the state and all objects that it
  // refers to.
  private volatile State state;
  // Written by the apply lane only.
  private volatile long exposedIndex;

  /** Creates a publisher whose initial state is {@code recovered}. */
  public StatePublisher(State recovered) {
    this.state = recovered;
  }

  /** The newest state. */
  public State state() {
    return state;
  }

  /**
   * Records that clients can already see an effect of the entry at {@code index}, although the
   * resulting state has not been published yet.
   */
  public void expose(long index) {
    exposedIndex = index;
  }

  /** The newest index given to {@link #expose}. A linearizable read must include that entry. */
  public long exposedIndex() {
    return exposedIndex;
  }

  /** Adds a listener. */
  public void listen(Listener listener) {
    listeners.add(listener);
  }

  /**
   * Makes {@code next} visible, calls the listeners, then runs the actions that waited for its
   * index.
   */
  public void publish(State next) {
    show(next);
    release();
  }

  /**
   * Makes {@code next} visible and calls the listeners. Unlike {@link #publish}, this method does
   * not run the waiting actions. A caller that holds a lock should use this method, and call {@link
   * #release} after unlocking.
   */
  public void show(State next) {
    State before = state;
    state = next;
    notifyListeners(before);
  }

  /** Tells the listeners that the current state has replaced {@code before}. */
  void notifyListeners(State before) {
    for (Listener listener : listeners) {
      listener.published(before, state);
    }
  }

  /**
   * Replaces the state without calling the listeners, for example after the key index was trimmed.
   */
  public void replace(State next) {
    state = next;
  }

  /**
   * Runs the waiting actions whose index has been applied. This is the last step of {@link
   * #publish}.
   */
  public void release() {
    if (anyWaiters) {
      release(state);
    }
  }

  /**
   * Runs {@code action} with a state in which {@code index} is applied. If the index is already
   * applied, the action runs at once on this thread. Otherwise it runs later on the apply lane. The
   * action must be short. Once {@code ended} returns true, the action may be dropped without
   * notice.
   */
  public void whenApplied(long index, BooleanSupplier ended, Consumer<State> action) {
    whenApplied(index, ended, action, () -> {});
  }

  /**
   * Runs {@code action} once {@code index} is applied, unless the caller gives up. Once {@code
   * ended} returns true, {@code dropped} may run instead of the action, on any thread. A member can
   * lag for hours, for example while it receives a snapshot. Meanwhile clients time out and retry,
   * so their abandoned actions would fill the memory if they were not dropped.
   */
  public void whenApplied(
      long index, BooleanSupplier ended, Consumer<State> action, Runnable dropped) {
    State now = state;
    if (now.appliedIndex() >= index) {
      action.accept(now);
      return;
    }
    List<Waiter> gone = List.of();
    boolean reached;
    synchronized (waiters) {
      anyWaiters = true;
      now = state;
      reached = now.appliedIndex() >= index;
      if (!reached) {
        waiters.add(new Waiter(index, ended, action, dropped));
        gone = removeEnded();
      }
      anyWaiters = !waiters.isEmpty();
    }
    if (reached) {
      action.accept(now);
    }
    gone.forEach(waiter -> waiter.dropped().run());
  }

  /** Removes the waiters whose callers are gone, if enough waiters have accumulated. */
  private List<Waiter> removeEnded() {
    if (waiters.size() < pruneThreshold) {
      return List.of();
    }
    List<Waiter> gone = new ArrayList<>();
    waiters.removeIf(waiter -> waiter.ended().getAsBoolean() && gone.add(waiter));
    pruneThreshold = Math.max(Scale.count(WAITERS_KEPT), 2 * waiters.size());
    return List.copyOf(gone);
  }

  /** The number of actions that wait for an index. */
  public int waiting() {
    synchronized (waiters) {
      return waiters.size();
    }
  }

  private void release(State reached) {
    List<Waiter> ready = new ArrayList<>();
    synchronized (waiters) {
      @Nullable Waiter next = waiters.peek();
      while (next != null && next.index() <= reached.appliedIndex()) {
        ready.add(waiters.remove());
        next = waiters.peek();
      }
      anyWaiters = !waiters.isEmpty();
    }
    for (Waiter waiter : ready) {
      waiter.action().accept(reached);
    }
  }
}
