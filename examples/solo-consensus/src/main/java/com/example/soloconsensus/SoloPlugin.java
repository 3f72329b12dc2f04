// SPDX-License-Identifier: Apache-2.0
package com.example.soloconsensus;

import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.consensus.ConsensusPlugin;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.store.Bytes;
import java.io.IOException;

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

  /** A restored state has applied one entry per member, so the log needs one placeholder. */
  @Override
  public void beginLog(PluginContext context, ConsensusOptions options, AppliedPoint point) {
    if (point.index() != 1) {
      throw new IllegalStateException("this engine runs only a cluster of one member");
    }
    try (SoloLog log = new SoloLog(context.get(Disk.class))) {
      var _ = log.append(point.term(), Bytes.EMPTY, null);
      log.sync();
    } catch (IOException e) {
      throw new ConsensusException(
          ConsensusException.Kind.LOG, "cannot write the log: " + e.getMessage(), e);
    }
  }
}
