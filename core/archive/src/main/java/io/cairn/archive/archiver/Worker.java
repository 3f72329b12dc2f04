// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import io.cairn.internal.Scale;
import io.cairn.kernel.ArchiveSources;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.storage.StorageException;
import java.io.IOException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Runs one of the archiver's activities as a series of steps on a lane. A worker lasts for one term
 * of leadership. At most one step is scheduled at a time. A step that fails is reported and retried
 * with backoff.
 */
@OnLane("owner")
final class Worker {
  private static final long RETRY_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long RETRY_NANOS_MAX = TimeUnit.SECONDS.toNanos(8);

  /** One unit of the worker's activity. Each step schedules the next one. */
  @FunctionalInterface
  interface Step {
    void run() throws IOException;
  }

  private final ArchiveSources sources;
  private final Lane lane;
  private final ArchiveStatus status;
  private final ArchiveStatus.Activity activity;

  private Scheduler.Cancellable timer = () -> {};
  private long retryNanos = RETRY_NANOS_MIN;

  // Set by any thread to stop the worker. A step that is already running still completes.
  private volatile boolean ended;

  Worker(ArchiveSources sources, Lane lane, ArchiveStatus status, ArchiveStatus.Activity activity) {
    this.sources = sources;
    this.lane = lane;
    this.status = status;
    this.activity = activity;
  }

  /** Schedules {@code step}, and cancels any previously scheduled step. */
  void after(long delayNanos, Step step) {
    timer.cancel();
    timer = sources.context().scheduler().after(delayNanos, lane, () -> run(step));
  }

  /** Runs {@code next} if {@code stage} succeeds, and {@code retry} if the stage fails. */
  void when(CompletionStage<?> stage, Step next, Step retry) {
    timer.cancel();
    lane.whenDone(
        stage,
        (_, failure) -> {
          if (failure == null) {
            run(next);
          } else {
            // The stage may have failed because the cluster lost its quorum. The archive is not
            // at fault in that case, so retry without reporting a failure.
            after(Scale.nanos(RETRY_NANOS_MIN), retry);
          }
        });
  }

  /** Runs {@code step} now. */
  void run(Step step) {
    if (ended) {
      return;
    }
    try {
      step.run();
    } catch (IOException | StorageException e) {
      if (e instanceof StorageException.Damaged damage) {
        sources.flushed().damaged(damage);
      }
      failed(e, step);
    }
  }

  /** Reports {@code failure}, and schedules {@code retry}. */
  void failed(Exception failure, Step retry) {
    if (!ended) {
      status.failed(activity, failure);
      after(Scale.nanos(retryNanos), retry);
      retryNanos = Math.min(2 * retryNanos, RETRY_NANOS_MAX);
    }
  }

  /** Reports that the activity has succeeded. */
  void succeeded() {
    retryNanos = RETRY_NANOS_MIN;
    status.succeeded(activity);
  }

  /** Stops the worker, so that no further step runs. Any thread may call this method. */
  void end() {
    ended = true;
  }
}
