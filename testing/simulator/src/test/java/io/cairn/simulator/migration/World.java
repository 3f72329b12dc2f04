// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.migration;

import io.cairn.environment.SplitMixRng;
import io.cairn.simulator.cluster.CoverageCounters;
import io.cairn.simulator.environment.SimulatedNetwork;
import io.cairn.simulator.parts.Knobs;
import io.cairn.spi.environment.Rng;
import io.cairn.virtualtime.EventQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The time, the dice and the verdict of one run. */
final class World {
  final EventQueue queue = new EventQueue();
  final CoverageCounters reached = new CoverageCounters();
  final Rng dice;
  final Knobs knobs;
  final SimulatedNetwork network;
  final List<Server> servers = new ArrayList<>();
  final List<String> transcript = new ArrayList<>();
  final List<String> violations = new ArrayList<>();

  /** Whether faults are injected. */
  boolean isStormy;

  /** Whether the next request about an alarm is delivered late, whatever the dice say. */
  BooleanSupplier delaysAlarm = () -> false;

  World(long seed) {
    dice = new SplitMixRng(seed);
    // Frequent heartbeats would take most of the processor time.
    knobs =
        Stream.generate(() -> Knobs.draw(dice))
            .filter(each -> each.heartbeatMillis() >= 100)
            .findFirst()
            .orElseThrow();
    network = new SimulatedNetwork(queue, newRng());
  }

  Rng newRng() {
    return new SplitMixRng(dice.next());
  }

  boolean oneIn(int cases) {
    return dice.below(cases) == 0;
  }

  <T> T pick(List<T> choices) {
    return choices.get(dice.below(choices.size()));
  }

  Duration upTo(int millis) {
    return Duration.ofNanos(dice.below(millis * 1000) * 1000L);
  }

  void after(Duration delay, Runnable task) {
    queue.after(Math.max(0, delay.toNanos()), "migration", task);
  }

  void pass(Duration time) {
    queue.runUntil(queue.now() + time.toNanos());
  }

  /** Lets time pass until {@code condition} holds, and returns false if that takes too long. */
  boolean within(Duration time, BooleanSupplier condition) {
    for (long end = queue.now() + time.toNanos();
        !condition.getAsBoolean();
        pass(Duration.ofMillis(10))) {
      if (queue.now() >= end) {
        return false;
      }
    }
    return true;
  }

  void note(String event) {
    transcript.add(queue.elapsedSinceStart() / 1_000_000 + " ms: " + event);
  }

  void require(boolean holds, String violation) {
    if (!holds) {
      note(violation);
      violations.add(violation);
    }
  }
}
