// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class MemberLanesTest {
  @Test
  void closeWaitsForLanesAlsoOnAnInterruptedThread() {
    MemberLanes lanes = new MemberLanes((what, cause) -> new AssertionError(what, cause));
    Thread closing = Thread.currentThread();
    AtomicBoolean ended = new AtomicBoolean();
    lanes
        .by(new TestClock())
        .lane("test")
        .execute(() -> {
          while (closing.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
          }
          ended.set(true);
        });

    closing.interrupt();
    lanes.close();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(ended).isTrue();
  }
}
