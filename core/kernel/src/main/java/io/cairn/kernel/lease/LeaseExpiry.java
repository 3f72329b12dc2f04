// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.lease;

import io.cairn.internal.Probe;
import io.cairn.internal.Scale;
import io.cairn.internal.TaskGroup;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.request.Proposer;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.HeaderResult;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Proposes to revoke expired leases, at etcd's rate.
 *
 * <p>A failed revoke is not retried at once. If the lease still exists after the request timeout,
 * the lease clock reports it as expired again.
 */
@OnLane("lease")
final class LeaseExpiry {
  /** The interval between two checks for expired leases. */
  static final int PASS_MILLIS = 500;

  /** The maximum number of expired leases that one pass takes from the lease clock. */
  static final int LEASES_PER_PASS = 500;

  /** The maximum number of revokes in flight. */
  static final int OUTSTANDING_MAX = 16;

  /**
   * The name of a test probe. When the probe fires, an expired lease is revoked only after a long
   * delay.
   */
  static final String REVOKE_LATE = "lease.revoke-late";

  private final LeaseClock clock;
  private final Proposer proposer;
  private final TaskGroup tasks;
  private final long retryMillis;
  private final Probe probe;
  // The expired leases that await a revoke, at most LEASES_PER_PASS.
  private final ArrayDeque<Long> backlog = new ArrayDeque<>();
  private long backlogTerm;
  private int outstanding;

  /** Counts expired leases. Any thread may read it. */
  private final LongAdder expired = new LongAdder();

  LeaseExpiry(LeaseClock clock, Proposer proposer, TaskGroup tasks, long retryMillis, Probe probe) {
    this.clock = clock;
    this.proposer = proposer;
    this.tasks = tasks;
    this.retryMillis = retryMillis;
    this.probe = probe;
  }

  /** Starts the periodic check for expired leases. */
  @OnLane("any")
  void start() {
    tasks.every(PASS_MILLIS * 1_000_000L, this::pass);
  }

  /** Returns the number of leases that have expired. */
  @OnLane("any")
  long expired() {
    return expired.sum();
  }

  private void pass() {
    long term = clock.term();
    if (term != backlogTerm) {
      backlog.clear();
      backlogTerm = term;
    }
    List<Long> due = clock.takeDue(Scale.count(LEASES_PER_PASS) - backlog.size(), retryMillis);
    backlog.addAll(due);
    propose();
  }

  private void propose() {
    while (outstanding < Scale.count(OUTSTANDING_MAX)) {
      @Nullable Long id = backlog.poll();
      if (id == null) {
        return;
      }
      // Use backlogTerm, which was read before the lease was found to be expired. A new term may
      // have begun since then, and the revoke must not carry that newer term.
      Command.@Nullable LeaseRevoke revoke = clock.revokeIfDue(id, backlogTerm);
      if (revoke != null) {
        outstanding++;
        if (probe.hit(REVOKE_LATE)) {
          // Another member may be the leader by the time the delayed revoke is proposed. In that
          // case the command has no effect, because it carries the old term.
          tasks.after(lateNanos(), () -> propose(revoke));
        } else {
          propose(revoke);
        }
      }
    }
  }

  /**
   * Returns how long a revoke is delayed when the {@link #REVOKE_LATE} probe fires. The delay is
   * half the retry interval.
   */
  private long lateNanos() {
    return TimeUnit.MILLISECONDS.toNanos(retryMillis) / 2;
  }

  private void propose(Command.LeaseRevoke revoke) {
    CompletionStage<HeaderResult> outcome = proposer.propose(revoke);
    // A failed revoke needs no handling. Either the lease is already gone, or the term has changed,
    // or the lease clock will report the lease as expired again. Only successful revokes are
    // counted.
    tasks.whenDone(outcome.thenRun(expired::increment), (_, _) -> ended());
  }

  private void ended() {
    outstanding--;
    propose();
  }
}
