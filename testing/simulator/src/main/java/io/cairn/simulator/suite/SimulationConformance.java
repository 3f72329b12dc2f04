// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.suite;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.Seeds;
import io.cairn.simulator.parts.Parts;
import io.cairn.simulator.run.Outcome;
import io.cairn.simulator.run.Plan;
import io.cairn.simulator.run.Simulation;
import io.cairn.simulator.run.Swarm;
import java.io.IOException;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests whether a whole cluster with the given consensus and storage implementations keeps its
 * guarantees under faults.
 *
 * <p>A subclass names the {@link #parts}. The suite runs some fixed seeds, and fresh seeds from
 * {@link Seeds}. The name of a failed test contains the option {@code -Dcairn.seed=n}, which
 * repeats only that seed. The files below {@code target/simulations} help to find the cause, as
 * docs/internals/simulator.md describes.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class SimulationConformance {
  private static final int SEEDS = 10;
  private static final int MEMBERS = 3;

  /** Returns the consensus and storage implementations to test. */
  protected abstract Parts parts();

  /** The number of fixed seeds that are tested every time. These seeds are 1, 2, 3 and so on. */
  protected int seeds() {
    return SEEDS;
  }

  /** The initial number of members, from 1 to 7. */
  protected int members() {
    return MEMBERS;
  }

  /** Returns the seeds to use in this test run. */
  Stream<Long> drawn() {
    return System.getProperty("cairn.seed") == null
        ? Stream.concat(LongStream.rangeClosed(1, seeds()).boxed(), Seeds.ofThisRun())
        : Seeds.ofThisRun();
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("drawn")
  @DisplayName("a cluster keeps its guarantees under faults")
  final void promisesHold(long seed) throws IOException {
    Outcome outcome = Simulation.run(plan(seed), parts());

    if (!outcome.isGood()) {
      throw new AssertionError(String.join("\n", Findings.write(outcome)));
    }
  }

  /**
   * A run cannot be repeated or debugged if the implementations under test read a real clock or use
   * their own threads.
   */
  @Test
  @DisplayName("the same seed reproduces the same run")
  final void theSameSeedIsTheSameRun() {
    long seed = Seeds.baseOfThisRun();

    long once = Simulation.run(plan(seed), parts()).hash();
    long again = Simulation.run(plan(seed), parts()).hash();

    assertThat(again).as("the hash of all events, seed %s", seed).isEqualTo(once);
  }

  private Plan plan(long seed) {
    return Swarm.shortPlan(seed, members());
  }
}
