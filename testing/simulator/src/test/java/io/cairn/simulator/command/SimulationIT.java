// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.Seeds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Runs a batch of seeds and some planted bugs. {@code -Dcairn.simulation.seeds=n} sets the size of
 * the batch. {@code -Dcairn.simulation.base=seed} sets its base seed, which defaults to the seed of
 * the test run.
 */
final class SimulationIT {
  private final ByteArrayOutputStream shown = new ByteArrayOutputStream();

  private PrintStream out() {
    return new PrintStream(shown, true, StandardCharsets.UTF_8);
  }

  private String text() {
    return shown.toString(StandardCharsets.UTF_8);
  }

  @Test
  void seedsKeepAllPromises() throws IOException, InterruptedException {
    String seeds = System.getProperty("cairn.simulation.seeds", "20");
    String base = System.getProperty("cairn.simulation.base", Long.toString(Seeds.baseOfThisRun()));

    int code = new CairnSim(out()).run(List.of("seeds", seeds, base));

    assertThat(code).as(text()).isZero();
    assertThat(text()).contains("base seed").contains(seeds + " seeds,");
  }

  @Test
  void plantedBugsAreFound() throws IOException, InterruptedException {
    int code = new CairnSim(out()).run(List.of("mutants"));

    assertThat(code).as(text()).isZero();
    assertThat(text()).contains("canary");
  }
}
