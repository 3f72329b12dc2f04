// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.environment.Scheduler;
import io.cairn.virtualtime.VirtualTime;
import io.cairn.virtualtime.WrappedLanes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LazyLaneTest {
  private final List<String> events = new ArrayList<>();

  private final Scheduler scheduler =
      new WrappedLanes(
          new VirtualTime(),
          lane -> {
            events.add("created " + lane.name());
            return Runnable::run;
          });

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
}
