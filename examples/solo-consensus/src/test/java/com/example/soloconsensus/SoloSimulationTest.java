// SPDX-License-Identifier: Apache-2.0
package com.example.soloconsensus;

import io.cairn.simulator.parts.Parts;
import io.cairn.simulator.suite.SimulationConformance;
import org.junit.jupiter.api.Tag;

/** Runs a whole member on the engine, under crashes and power cuts. */
@Tag("slow")
final class SoloSimulationTest extends SimulationConformance {
  @Override
  protected Parts parts() {
    return Parts.ofCairn().withConsensus(new SoloConformanceTest().fixture());
  }

  @Override
  protected int members() {
    return 1;
  }
}
