// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.lease;

import io.cairn.internal.Scale;
import io.cairn.internal.TaskGroup;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.command.Command.LeaseCheckpoint.Remaining;
import io.cairn.kernel.request.Proposer;
import io.cairn.spi.environment.OnLane;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Records the remaining time of long-lived leases in the log every five minutes, so that a later
 * leader does not reset them to their full TTL. It proposes at most one entry per second, with at
 * most a thousand leases.
 */
@OnLane("lease")
final class LeaseCheckpointer {
  /**
   * The interval between lease checkpoints. A lease is checkpointed only if its remaining time
   * exceeds this interval.
   */
  static final long INTERVAL_SECONDS = 300;

  /** The maximum number of leases in one checkpoint log entry. */
  static final int LEASES_PER_ENTRY = 1000;

  private static final long NANOS_PER_SECOND = 1_000_000_000;

  private final LeaseClock clock;
  private final Proposer proposer;
  private final TaskGroup tasks;
  private final long intervalNanos = Scale.nanos(INTERVAL_SECONDS * NANOS_PER_SECOND);
  // The IDs of leases that await a checkpoint. A thousand of them are processed per second.
  private final ArrayDeque<Long> backlog = new ArrayDeque<>();
  private long backlogTerm;
  // Completes when all checkpoint proposals made so far have succeeded or failed.
  private CompletableFuture<?> proposed = CompletableFuture.completedFuture(null);

  LeaseCheckpointer(LeaseClock clock, Proposer proposer, TaskGroup tasks) {
    this.clock = clock;
    this.proposer = proposer;
    this.tasks = tasks;
  }

  @OnLane("any")
  void start() {
    tasks.after(intervalNanos, this::begin);
  }

  /**
   * Removes the checkpoint of a renewed lease. The removal is proposed only after all checkpoints
   * in flight have finished. Otherwise consensus could retry a checkpoint and commit it after the
   * removal.
   */
  CompletionStage<Void> revert(long id) {
    long notes = clock.notes();
    Command.LeaseCheckpoint reset = new Command.LeaseCheckpoint(List.of(new Remaining(id, 0)));
    return proposed
        .thenCompose(_ -> proposer.propose(reset))
        .thenRun(() -> clock.reverted(id, notes));
  }

  private void begin() {
    backlogTerm = clock.term();
    List<Long> ids = clock.idsByDeadline();
    backlog.addAll(ids == null ? List.of() : ids);
    write();
  }

  private void write() {
    if (clock.term() != backlogTerm) {
      backlog.clear();
    }
    List<Long> ids = new ArrayList<>();
    while (ids.size() < Scale.count(LEASES_PER_ENTRY) && !backlog.isEmpty()) {
      ids.add(backlog.remove());
    }
    // If one of these leases is renewed after this call, its checkpoint is reverted.
    Command.LeaseCheckpoint checkpoint = clock.note(ids, intervalNanos / NANOS_PER_SECOND);
    if (!checkpoint.leases().isEmpty()) {
      // If the proposal fails, the next checkpoint follows in five minutes.
      proposed =
          CompletableFuture.allOf(proposed, proposer.propose(checkpoint).handle((_, _) -> true));
    }
    if (backlog.isEmpty()) {
      start();
    } else {
      tasks.after(NANOS_PER_SECOND, this::write);
    }
  }
}
