// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import io.cairn.internal.TaskGroup;
import io.cairn.kernel.ArchiveSources;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scheduler;
import java.util.concurrent.TimeUnit;

/**
 * Tells the change journal regularly that this member is up to date. A member cannot see from an
 * entry whether the entry is new, so it passes a read barrier. Followers do so too, because the
 * next leader archives the times in its own journal.
 */
@OnLane("archive-clock")
final class FreshnessCheck {
  private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final ArchiveSources sources;
  private final TaskGroup tasks;

  private Scheduler.Cancellable timer = () -> {};
  private boolean waiting;

  /** Creates a check that runs while a leader is known. */
  FreshnessCheck(ArchiveSources sources) {
    this.sources = sources;
    Scheduler scheduler = sources.context().scheduler();
    this.tasks = new TaskGroup(scheduler, scheduler.lane("archive-clock"));
    sources.context().memberStatus().listen(_ -> tasks.execute(this::check));
  }

  @OnLane("any")
  void stop() {
    tasks.stop();
  }

  private void check() {
    ServiceContext context = sources.context();
    if (waiting || context.memberStatus().leadership().leader() == 0) {
      return;
    }
    timer.cancel();
    waiting = true;
    long nanos = sources.nanos();
    tasks.whenDone(
        context.barrier().pass(),
        (state, failure) -> {
          if (failure == null) {
            sources.journal().confirm(state.appliedIndex(), nanos);
          }
          waiting = false;
          timer = tasks.after(Math.max(0, nanos + INTERVAL_NANOS - sources.nanos()), this::check);
        });
  }
}
