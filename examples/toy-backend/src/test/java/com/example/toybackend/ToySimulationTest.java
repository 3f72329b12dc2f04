// SPDX-License-Identifier: Apache-2.0
package com.example.toybackend;

import io.cairn.simulator.parts.Parts;
import io.cairn.simulator.suite.SimulationConformance;

final class ToySimulationTest extends SimulationConformance {
  @Override
  protected Parts parts() {
    return Parts.ofCairn().withStorage(new ToyBackend());
  }

  /** This backend rewrites its whole file at each barrier, so its runs are slow. */
  @Override
  protected int seeds() {
    return 2;
  }
}
