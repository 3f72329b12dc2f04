// SPDX-License-Identifier: Apache-2.0
package io.cairn.virtualtime;

import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * A scheduler whose lanes a test can delay, stall or silence.
 *
 * @param wrapper is called once for each new lane, and returns what receives its tasks instead
 */
public record WrappedLanes(Scheduler scheduler, Function<Lane, Executor> wrapper)
    implements Scheduler {
  @Override
  public Lane lane(String name) {
    return new NamedLane(name, wrapper.apply(scheduler.lane(name)));
  }

  @Override
  public Cancellable after(long delayNanos, Lane lane, Runnable task) {
    return scheduler.after(delayNanos, lane, task);
  }
}
