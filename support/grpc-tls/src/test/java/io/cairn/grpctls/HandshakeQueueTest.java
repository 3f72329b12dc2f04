// SPDX-License-Identifier: Apache-2.0
package io.cairn.grpctls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.concurrent.MockTicker;
import io.netty.util.concurrent.Ticker;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class HandshakeQueueTest {
  private final MockTicker clock = Ticker.newMockTicker();
  private final HandshakeQueue queue = new HandshakeQueue(clock);
  private final List<String> ran = new ArrayList<>();

  @Test
  void oldestStepIsFirstWhileNoneWaitsForLong() throws InterruptedException {
    offer("a", "b", "c");
    clock.advance(HandshakeQueue.LIFO_THRESHOLD_NANOS, TimeUnit.NANOSECONDS);

    runNext(3);

    assertThat(ran).containsExactly("a", "b", "c");
  }

  @Test
  void newestStepIsFirstWhenTheOldestWaitsForLong() throws InterruptedException {
    offer("a", "b");
    clock.advance(HandshakeQueue.LIFO_THRESHOLD_NANOS + 1, TimeUnit.NANOSECONDS);
    offer("c");

    runNext(3);

    assertThat(ran).containsExactly("c", "b", "a");
    assertThat(queue.poll(0, TimeUnit.NANOSECONDS)).isNull();
  }

  private void offer(String... names) {
    for (String name : names) {
      assertThat(queue.offer(() -> ran.add(name))).isTrue();
    }
  }

  /**
   * Runs tasks, alternating between {@code take} and {@code poll}, because thread pools use both.
   */
  private void runNext(int count) throws InterruptedException {
    for (int i = 0; i < count; i++) {
      Runnable next = i % 2 == 0 ? queue.take() : queue.poll(0, TimeUnit.NANOSECONDS);
      Objects.requireNonNull(next).run();
    }
  }
}
