// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.virtualtime.NamedLane;
import java.util.ArrayList;
import java.util.List;

/** Runs delayed tasks on demand. */
final class SteppedScheduler implements Scheduler {
  private List<Runnable> waiting = new ArrayList<>();

  @Override
  public Lane lane(String name) {
    return NamedLane.direct(name);
  }

  @Override
  public Cancellable after(long delayNanos, Lane lane, Runnable task) {
    waiting.add(task);
    return () -> waiting.remove(task);
  }

  /** Runs all pending tasks. Tasks scheduled during this step wait for the next step. */
  void step() {
    List<Runnable> due = waiting;
    waiting = new ArrayList<>();
    due.forEach(Runnable::run);
  }
}
