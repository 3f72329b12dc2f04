// SPDX-License-Identifier: Apache-2.0
package com.example.soloconsensus;

import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.consensus.ConsensusPlugin;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;

/** Creates the engine that {@code --consensus solo} selects. */
public final class SoloPlugin implements ConsensusPlugin {
  @Override
  public PluginDescriptor descriptor() {
    return PluginDescriptor.of(
        "solo",
        PluginDescriptor.Kind.CONSENSUS,
        PluginDescriptor.SPI_VERSION,
        "one member, one file");
  }

  @Override
  public Consensus create(PluginContext context, ConsensusOptions options) {
    return new SoloConsensus(
        options, context.get(Disk.class), context.scheduler(), context.get(ProcessExit.class));
  }
}
