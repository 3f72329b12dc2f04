// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.run;

import io.cairn.environment.SplitMixRng;
import io.cairn.internal.Scale;
import io.cairn.simulator.check.Violation;
import io.cairn.simulator.cluster.CoverageCounters;
import io.cairn.simulator.cluster.InvariantFailure;
import io.cairn.simulator.history.History;
import io.cairn.simulator.load.Mix;
import io.cairn.simulator.operator.Incident;
import io.cairn.simulator.operator.Operator;
import io.cairn.simulator.parts.Knobs;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.virtualtime.EventQueue;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;

/** Draws and runs the plans of the simulated {@link Operator}. */
@OnLane("simulation")
public final class OperatorRun {
  private static final int INCIDENTS = 5;

  private OperatorRun() {}

  /** Generates the plan for a seed, which {@link Simulation#run(Plan)} runs. */
  public static Plan plan(long seed) {
    Rng dice = new SplitMixRng(seed).split("incidents");
    int members = new int[] {1, 2, 2, 3, 3, 3, 3, 3, 4, 5}[dice.below(10)];
    boolean sharesLog = dice.below(2) == 0;
    List<Incident> possible =
        Stream.of(Incident.values()).filter(each -> each.isPossible(sharesLog, members)).toList();
    List<Fault.Timed> faults = new ArrayList<>();
    Incident next = sharesLog ? Incident.SET_UP_POSTGRES : Incident.SET_UP_RAFT;
    for (int i = 0; i <= INCIDENTS; i++) {
      faults.add(new Fault.Timed(i, new Fault.Operate(next, dice.below(1_000_000))));
      next = possible.get(dice.below(possible.size()));
    }
    Plan drawn = Swarm.shortPlan(seed, members);
    // The operator mostly waits, so frequent heartbeats would take most of the processor time.
    Knobs knobs =
        Stream.generate(() -> Knobs.draw(dice))
            .filter(each -> each.heartbeatMillis() >= 100)
            .findFirst()
            .orElseThrow();
    Scale scale = new Scale(drawn.scale().countMax(), drawn.scale().bytesDivisor(), 1);
    return new Plan(
        seed,
        members,
        1,
        0,
        0,
        false,
        0,
        dice.below(2) == 0 ? knobs : knobs.withShortLog(),
        scale,
        drawn.mix().withKinds(EnumSet.of(Mix.Kind.PUT)),
        faults);
  }

  static Outcome run(Plan plan) {
    EventQueue queue = new EventQueue();
    CoverageCounters reached = new CoverageCounters();
    List<Violation> violations = new ArrayList<>();
    String step = "";
    try (Operator operator =
        new Operator(queue, reached, plan.members(), plan.knobs(), new SplitMixRng(plan.seed()))) {
      for (Fault.Timed timed : plan.faults()) {
        step = timed.fault().text();
        if (!(timed.fault() instanceof Fault.Operate(Incident incident, long seed))) {
          throw new IllegalArgumentException(
              "a schedule with incidents cannot have the fault '" + step + "'");
        }
        operator.handle(incident, new SplitMixRng(seed));
      }
    } catch (InvariantFailure failure) {
      violations.add(new Violation(failure.invariant(), step + ": " + failure.getMessage()));
    }
    return new Outcome(
        plan,
        queue.hash(),
        queue.count(),
        queue.elapsedSinceStart(),
        violations,
        reached.counts(),
        queue.trace(),
        new History(List.of(), List.of(), List.of(), List.of(), List.of()));
  }
}
