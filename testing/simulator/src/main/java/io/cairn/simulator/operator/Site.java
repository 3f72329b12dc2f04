// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.operator;

import io.cairn.kernel.Kernel;
import io.cairn.simulator.cluster.CoverageCounters;
import io.cairn.simulator.cluster.InvariantFailure;
import io.cairn.simulator.cluster.SimulatedOutside;
import io.cairn.simulator.environment.MemberLife;
import io.cairn.simulator.environment.SimulatedNetwork;
import io.cairn.simulator.parts.Knobs;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.virtualtime.EventQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The machines and services that the operator looks after, and the passing of time. */
@OnLane("simulation")
final class Site {
  static final long MILLI = 1_000_000;

  private static final int TIMEOUT_MILLIS = 120_000;
  private static final int STORM_MILLIS = 3_000;

  final EventQueue queue;
  final CoverageCounters reached;
  final Knobs knobs;
  final SimulatedNetwork network;
  final SimulatedOutside outside;
  final Bucket bucket;
  final Ledger ledger = new Ledger(this);
  final List<Machine> machines = new ArrayList<>();

  /** A machine for copies. Clients of the cluster do not use it. */
  final Machine spare;

  /** The random choices of the current incident. */
  Rng dice;

  /** Whether an earlier state of the store may contain a {@code CORRUPT} alarm. */
  boolean hasDiverged;

  private long stormUntilNanos;
  private @Nullable InvariantFailure found;

  Site(EventQueue queue, CoverageCounters reached, int members, Knobs knobs, Rng rng) {
    this.queue = queue;
    this.reached = reached;
    this.knobs = knobs;
    this.dice = rng;
    this.network = new SimulatedNetwork(queue, rng.split("net"));
    this.outside = new SimulatedOutside(queue, rng.split("outside"));
    this.bucket = new Bucket(this, rng.below(2) == 0);
    for (int number = 1; number <= members; number++) {
      machines.add(new Machine(this, number));
    }
    this.spare = new Machine(this, members + 1);
  }

  boolean oneIn(int cases) {
    return dice.below(cases) == 0;
  }

  <T> T pick(List<T> choices) {
    return choices.get(dice.below(choices.size()));
  }

  /** Picks a machine, and favors the leader. */
  Machine victim() {
    return oneIn(2) ? leader() : pick(machines);
  }

  Machine leader() {
    await("a leader", () -> machines.stream().anyMatch(Machine::leads));
    return machines.stream().filter(Machine::leads).findFirst().orElseThrow();
  }

  List<Machine> others(Machine machine) {
    return machines.stream().filter(other -> other != machine).toList();
  }

  boolean sharesLog() {
    return machines.getFirst().schema != null;
  }

  long wallMillis() {
    return MemberLife.WALL_ORIGIN_MILLIS + queue.now() / MILLI;
  }

  /** Reports a violation. The run ends after the current event. */
  void fail(String rule, String what) {
    if (found == null) {
      found = new InvariantFailure(rule, what);
    }
  }

  void pass(long millis) {
    long until = queue.now() + millis * MILLI;
    while (found == null && queue.nextAt() <= until) {
      queue.runNext();
    }
    if (found != null) {
      throw found;
    }
    queue.runUntil(until);
  }

  /** Waits until {@code condition} holds, and returns false if that takes too long. */
  boolean within(long millis, BooleanSupplier condition) {
    long until = queue.now() + millis * MILLI;
    while (!condition.getAsBoolean()) {
      if (queue.now() >= until) {
        return false;
      }
      pass(50);
    }
    return true;
  }

  void await(String what, BooleanSupplier condition) {
    if (!within(TIMEOUT_MILLIS, condition)) {
      throw new InvariantFailure(
          "V6",
          "the operator waits in vain for "
              + what
              + "; "
              + machines.stream().map(Machine::describe).toList());
    }
  }

  /** Sends a request once. The result is empty if it fails or times out. */
  <T> Optional<T> attempt(Machine at, Function<Kernel, CompletionStage<T>> request) {
    CompletableFuture<T> response = at.call(request);
    return within(2L * knobs.requestMillis(), response::isDone)
            && !response.isCompletedExceptionally()
        ? Optional.ofNullable(response.join())
        : Optional.empty();
  }

  /** Sends a request to any of the machines until it succeeds. */
  <T> T request(List<Machine> at, Function<Kernel, CompletionStage<T>> request) {
    List<T> responses = new ArrayList<>();
    await("a response of " + at, () -> attempt(pick(at), request).map(responses::add).isPresent());
    return responses.getFirst();
  }

  /** In half of the calls, begins a few seconds of crashes, pauses and failing connections. */
  void riskStorm() {
    if (!isStormy() && oneIn(2)) {
      stormUntilNanos = queue.now() + STORM_MILLIS * MILLI;
      strikeLater();
    }
  }

  boolean isStormy() {
    return queue.now() < stormUntilNanos;
  }

  private void strikeLater() {
    outside.allowFaults(isStormy());
    if (isStormy()) {
      queue.at(
          Math.min(stormUntilNanos, queue.now() + dice.below(1_000) * MILLI),
          "storm",
          () -> {
            if (isStormy()) {
              strike(pick(machines));
            }
            strikeLater();
          });
    }
  }

  private void strike(Machine machine) {
    switch (dice.below(3)) {
      case 0 -> machine.crash(oneIn(2));
      case 1 ->
          machine.pauseUntil(Math.min(stormUntilNanos, queue.now() + dice.below(2_000) * MILLI));
      default -> network.breakConnections(machine.number, pick(machines).number);
    }
  }
}
