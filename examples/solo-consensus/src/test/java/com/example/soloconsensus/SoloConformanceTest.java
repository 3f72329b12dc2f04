// SPDX-License-Identifier: Apache-2.0
package com.example.soloconsensus;

import io.cairn.conformancetests.consensus.ConsensusConformance;
import io.cairn.conformancetests.consensus.ConsensusFixture;
import io.cairn.conformancetests.consensus.Surroundings;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusOptions;
import java.util.List;

final class SoloConformanceTest extends ConsensusConformance {
  @Override
  protected ConsensusFixture fixture() {
    return new ConsensusFixture() {
      @Override
      public Consensus member(ConsensusOptions options, Surroundings process) {
        return new SoloConsensus(options, process.disk(), process.scheduler(), process.exit());
      }

      // An engine for several members lists REPLICATION, which enables more rules.
      @Override
      public List<String> capabilities() {
        return List.of();
      }
    };
  }
}
