// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import dagger.Module;
import dagger.Provides;
import dagger.multibindings.IntoSet;
import io.cairn.spi.plugin.Plugin;

/** Adds the Raft consensus plugin to a distribution. */
@Module
public interface RaftConsensusModule {
  /** Adds the plugin to the distribution's set of plugins. */
  @Provides
  @IntoSet
  static Plugin plugin() {
    return new RaftPlugin();
  }
}
