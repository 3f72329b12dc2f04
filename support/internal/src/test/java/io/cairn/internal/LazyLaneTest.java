// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LazyLaneTest {
  private final List<String> events = new ArrayList<>();

  private final Scheduler scheduler =
      new Scheduler() {
        @Override
        public Lane lane(String name) {
          events.add("created " + name);
          return new DirectLane(name);
        }

        @Override
        public Cancellable after(long delayNanos, Lane lane, Runnable task) {
          throw new UnsupportedOperationException();
        }
      };

  @Test
  void laneIsCreatedOnceByTheFirstTask() {
    LazyLane lane = new LazyLane(scheduler, "rare");
    assertThat(lane.isCreated()).isFalse();
    assertThat(events).isEmpty();

    lane.execute(() -> events.add("first"));
    lane.execute(() -> events.add("second"));

    assertThat(lane.isCreated()).isTrue();
    assertThat(events).containsExactly("created rare", "first", "second");
  }

  private record DirectLane(String name) implements Lane {
    @Override
    public void execute(Runnable task) {
      task.run();
    }
  }
}
