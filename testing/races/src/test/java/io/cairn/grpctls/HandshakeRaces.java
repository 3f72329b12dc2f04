// SPDX-License-Identifier: Apache-2.0
package io.cairn.grpctls;

import static io.cairn.races.Threads.awaitIdle;
import static io.cairn.races.Threads.together;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.races.RaceTest;
import io.cairn.races.Threads;
import io.netty.util.concurrent.MockTicker;
import io.netty.util.concurrent.Ticker;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

final class HandshakeRaces {
  /** A late step leaves the queue for a moment while a newer one overtakes it. */
  @RaceTest
  void everyStepRunsOnceWhileTheNewestGoFirst(Threads threads) {
    MockTicker clock = Ticker.newMockTicker();
    HandshakeQueue queue = new HandshakeQueue(clock);
    List<String> ran = new ArrayList<>();
    Runnable closed = () -> {};
    queue.offer(() -> ran.add("late"));
    queue.offer(closed);
    clock.advance(2 * HandshakeQueue.LIFO_THRESHOLD_NANOS, TimeUnit.NANOSECONDS);
    var pool = new ThreadPoolExecutor(2, 2, 0, TimeUnit.SECONDS, queue);
    pool.prestartAllCoreThreads();

    together(() -> queue.withdraw(closed), () -> pool.execute(() -> ran.add("new")));
    awaitIdle();
    pool.shutdown();

    assertThat(ran).containsExactlyInAnyOrder("late", "new");
  }
}
