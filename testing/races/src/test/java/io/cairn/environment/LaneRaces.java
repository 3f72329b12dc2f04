// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import static io.cairn.races.Threads.awaitIdle;
import static io.cairn.races.Threads.together;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.internal.LazyLane;
import io.cairn.races.RaceTest;
import io.cairn.races.Threads;
import io.cairn.spi.environment.Lane;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

final class LaneRaces {
  private final ThreadLanes lanes = new ThreadLanes(Threads.EXIT);
  private final List<String> ran = new ArrayList<>();

  @RaceTest
  void everyTaskWakesTheLaneAndKeepsItsOrder(Threads threads) {
    Lane lane = threads.lane("lane");

    together(
        () -> List.of("a", "b").forEach(name -> lane.execute(() -> ran.add(name))),
        () -> lane.execute(() -> ran.add("c")));
    awaitIdle();

    assertThat(ran).containsExactlyInAnyOrder("a", "b", "c").containsSubsequence("a", "b");
  }

  @RaceTest(schedules = 300)
  void taskQueuedBeforeAStopRuns(Threads threads) {
    threads.lane("lane").execute(() -> ran.add("last"));

    threads.stop();

    assertThat(ran).containsExactly("last");
  }

  @RaceTest
  void laneCreatedDuringAStopIsStoppedToo(Threads threads) {
    var late =
        CompletableFuture.supplyAsync(() -> threads.lane("late"), threads.lane("first")::execute);

    threads.stop();
    late.join().execute(() -> ran.add("after the stop"));
    awaitIdle();

    assertThat(ran).isEmpty();
  }

  @RaceTest
  void timerCancelledOnItsLaneDoesNotRun(Threads threads) {
    Lane lane = threads.lane("lane");

    lane.execute(() -> lanes.after(0, lane, () -> ran.add("cancelled")).cancel());
    var _ = lanes.after(0, lane, () -> ran.add("kept"));
    awaitIdle();
    lanes.close();

    assertThat(ran).containsExactly("kept");
  }

  @RaceTest
  void lazyLaneIsCreatedOnce(Threads threads) {
    LazyLane lazy = new LazyLane(threads, "lazy");
    Lane[] seen = new Lane[2];

    together(() -> seen[0] = lazy.get(), () -> seen[1] = lazy.get());

    assertThat(seen[0]).isSameAs(seen[1]);
  }
}
