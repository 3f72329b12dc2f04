// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.request;

import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Detects the loss of the leader, and closes the streams that require a leader. As in etcd, a check
 * runs once per election timeout. The streams are closed after the third check without a leader, so
 * they survive an ordinary election.
 */
@ThreadSafe
public final class NoLeaderNotifier {
  private static final int CHECKS_MAX = 3;

  private final MemberStatus memberStatus;
  private final Scheduler scheduler;
  private final Lane lane;
  private final long electionNanos;
  // The actions to run when the leader is lost, at most one per stream. Access is synchronized on
  // the set itself.
  private final Set<Runnable> waiting = new LinkedHashSet<>();

  // Owned by the lane.
  private int checksWithoutLeader;
  private boolean stopped;
  private Scheduler.@Nullable Cancellable nextCheck;

  /**
   * Creates the notifier, which checks for a leader on {@code lane} once {@link #start} is called.
   */
  public NoLeaderNotifier(
      MemberStatus memberStatus, Scheduler scheduler, Lane lane, int electionMillis) {
    this.memberStatus = memberStatus;
    this.scheduler = scheduler;
    this.lane = lane;
    this.electionNanos = electionMillis * 1_000_000L;
  }

  /** Starts the periodic check for a leader. */
  public void start() {
    lane.execute(this::checkLater);
  }

  /** Stops the periodic check for a leader. */
  public void stop() {
    lane.execute(() -> {
      stopped = true;
      if (nextCheck != null) {
        nextCheck.cancel();
      }
    });
  }

  /**
   * Registers {@code lost} to run on the lane when there is no leader. The action may run several
   * times.
   */
  public void add(Runnable lost) {
    synchronized (waiting) {
      waiting.add(lost);
    }
  }

  /** Removes an action that was registered with {@link #add}. */
  public void remove(Runnable lost) {
    synchronized (waiting) {
      waiting.remove(lost);
    }
  }

  private void checkLater() {
    if (!stopped) {
      nextCheck = scheduler.after(electionNanos, lane, this::check);
    }
  }

  private void check() {
    checksWithoutLeader = memberStatus.leadership().leader() == 0 ? checksWithoutLeader + 1 : 0;
    if (checksWithoutLeader >= CHECKS_MAX) {
      List<Runnable> notified;
      synchronized (waiting) {
        notified = List.copyOf(waiting);
      }
      notified.forEach(Runnable::run);
    }
    checkLater();
  }
}
