// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.log;

import io.cairn.consensusraft.core.Input;
import io.cairn.consensusraft.inbox.Inbox;
import io.cairn.consensusraft.inbox.RaftRequests;
import io.cairn.spi.environment.ActsAs;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks of the log and the state machine. The tasks run on the calling thread if the
 * cluster has a single member and the log runs one sync at a time. Otherwise they run on separate
 * lanes.
 *
 * <p>The pipeline switches between these modes only while no work is pending, so neither the log
 * nor the state machine is ever used by two threads at once. Submitting a task to a lane
 * establishes a happens-before relationship, and so does passing a result to the inbox.
 */
@OnLane("raft")
public final class LogPipeline {
  private final Supplier<Lane> logLane;
  private final Supplier<Lane> applyLane;
  private final Scheduler scheduler;
  private final List<Lane> syncLanes = new ArrayList<>();
  private final Inbox inbox;
  private List<Input> outcomes = new ArrayList<>();
  private List<Input> taken = new ArrayList<>();
  private boolean inline = true;
  private int inFlight;

  /**
   * Creates the pipeline. The lanes are created on first use, because they may never be needed: a
   * single-member cluster uses them only to run several syncs concurrently.
   */
  public LogPipeline(
      Supplier<Lane> logLane, Supplier<Lane> applyLane, Scheduler scheduler, Inbox inbox) {
    this.scheduler = scheduler;
    this.logLane = logLane;
    this.applyLane = applyLane;
    this.inbox = inbox;
  }

  /** A task that runs on a lane. Its result, if any, is passed to the Raft core as an input. */
  @FunctionalInterface
  public interface Task {
    @Nullable Input run();
  }

  /**
   * Chooses whether tasks run on the calling thread or on separate lanes. Pass true for a
   * single-member cluster that runs one sync at a time. The call has no effect while tasks are in
   * flight.
   */
  public void soleMember(boolean sole) {
    if (sole != inline && inFlight == 0) {
      inline = sole;
    }
  }

  public boolean isInline() {
    return inline;
  }

  @ActsAs("log")
  public void onLog(Task task) {
    run(logLane, task);
  }

  /**
   * After a delay, runs {@code write} on the log lane. The result is a second task, which syncs the
   * log. The second task runs on the sync lane selected by {@code slot}. Call this method only
   * while the pipeline uses separate lanes.
   */
  void sync(int slot, long delayNanos, Supplier<Supplier<RaftRequests.Synced>> write) {
    while (syncLanes.size() <= slot) {
      syncLanes.add(scheduler.lane("log-sync-" + syncLanes.size()));
    }
    Lane lane = syncLanes.get(slot);
    Runnable task =
        () -> {
          Supplier<RaftRequests.Synced> sync = write.get();
          AtomicReference<RaftRequests.Synced> result = new AtomicReference<>();
          lane.execute(() -> result.set(sync.get()));
          // Report the result in a separate task, so that a simulation sees the result only after
          // the sync's duration has passed. The simulated clock does not include a task's duration
          // until the lane starts its next task.
          lane.execute(() -> inbox.report(result.get()));
        };
    inFlight++;
    if (delayNanos > 0) {
      scheduler.after(delayNanos, logLane.get(), task);
    } else {
      logLane.get().execute(task);
    }
  }

  @ActsAs("apply")
  public void onApply(Task task) {
    run(applyLane, task);
  }

  /**
   * Returns the results of the tasks that have run on the calling thread since the previous call.
   */
  public List<Input> takeOutcomes() {
    List<Input> result = outcomes;
    outcomes = taken;
    outcomes.clear();
    taken = result;
    return result;
  }

  /** Called when a lane has finished one of the pipeline's tasks. */
  public void done() {
    inFlight--;
  }

  public boolean isIdle() {
    return inFlight == 0;
  }

  /**
   * Runs the final task, which has no result. No work is accepted afterwards. The raft lane has
   * stopped by then, so the lane of the snapshots may call this.
   */
  @OnLane("any")
  @ActsAs("log")
  public void finish(Runnable last) {
    if (inline) {
      last.run();
    } else {
      logLane.get().execute(last);
    }
  }

  private void run(Supplier<Lane> lane, Task task) {
    if (inline) {
      Input outcome = task.run();
      if (outcome != null) {
        outcomes.add(outcome);
      }
      return;
    }
    inFlight++;
    lane.get()
        .execute(() -> {
          Input outcome = task.run();
          if (outcome == null) {
            inbox.reportWithoutWaking(new RaftRequests.WorkDone());
          } else if (outcome instanceof Input.Applied) {
            inbox.reportWithoutWaking(new RaftRequests.Outcome(outcome));
          } else {
            inbox.report(new RaftRequests.Outcome(outcome));
          }
        });
  }
}
