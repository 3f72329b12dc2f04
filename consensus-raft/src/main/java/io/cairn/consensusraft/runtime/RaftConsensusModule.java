// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import dagger.Module;
import dagger.Provides;
import dagger.multibindings.IntoSet;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;

/** Adds the Raft consensus plugin to a distribution. */
@Module
public interface RaftConsensusModule {
  /** Provides the Raft plugin. */
  @Provides
  @IntoSet
  static Plugin plugin() {
    return new RaftPlugin();
  }

  /** Makes the consensus engine available for injection in the distribution's own modules. */
  @Provides
  static Consensus consensus(PluginContext context) {
    return context.get(Consensus.class);
  }
}
