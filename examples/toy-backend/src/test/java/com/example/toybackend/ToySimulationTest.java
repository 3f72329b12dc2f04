// SPDX-License-Identifier: Apache-2.0
package com.example.toybackend;

import io.cairn.conformancetests.plugin.FixedSettings;
import io.cairn.simulator.parts.Parts;
import io.cairn.simulator.suite.SimulationConformance;
import java.util.Map;
import org.junit.jupiter.api.Tag;

@Tag("slow")
final class ToySimulationTest extends SimulationConformance {
  @Override
  protected Parts parts() {
    var plugin = new ToyBackend();
    return Parts.ofCairn().withStorage(plugin.configure(FixedSettings.context(plugin, Map.of())));
  }

  /** This backend rewrites its whole file at each barrier, so its runs are slow. */
  @Override
  protected int seeds() {
    return 2;
  }
}
