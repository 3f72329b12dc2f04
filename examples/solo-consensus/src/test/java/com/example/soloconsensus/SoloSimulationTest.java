// SPDX-License-Identifier: Apache-2.0
package com.example.soloconsensus;

import io.cairn.simulator.parts.Parts;
import io.cairn.simulator.suite.SimulationConformance;

/** Runs a whole member on the engine, under crashes and power cuts. */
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
