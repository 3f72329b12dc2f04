// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * The lanes for reads that may block or take a long time. Callers must limit the number of tasks
 * that they submit. Once a client's call has ended, the caller must not read further chunks for
 * that call.
 */
@ThreadSafe
public final class ReadLanes {
  private final List<Lane> lanes;
  private final AtomicInteger turn = new AtomicInteger();

  /** Creates at least two lanes, so that one long read does not block all others. */
  public ReadLanes(Scheduler scheduler) {
    this.lanes =
        IntStream.range(0, Math.max(2, scheduler.parallelism()))
            .mapToObj(i -> scheduler.lane("read-" + i))
            .toList();
  }

  /** Returns the next lane in round-robin order. */
  public Lane next() {
    return lanes.get((turn.getAndIncrement() & Integer.MAX_VALUE) % lanes.size());
  }

  /** Returns all lanes, in a fixed order. */
  public List<Lane> all() {
    return lanes;
  }
}
