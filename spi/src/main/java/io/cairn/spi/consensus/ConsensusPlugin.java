// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.consensus;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;

/**
 * A plugin of the kind {@code CONSENSUS}. A server runs the plugin that {@code --consensus} names.
 */
@ThreadSafe
public interface ConsensusPlugin extends Plugin {
  /** Creates the engine without starting it. */
  Consensus create(PluginContext context, ConsensusOptions options);

  /**
   * Returns an object that inspects the consensus files of a stopped member. The default
   * implementation reads no files, and always reports that the member has had contact with its
   * peers.
   */
  default StoppedMember stoppedMember() {
    return ignored -> true;
  }

  /**
   * Creates the log of a member that was restored from a backup. The restored state is at {@code
   * point}. The log is durable when this method returns.
   *
   * @param context offers the options, the {@code EventLog} and the {@code Disk} of the data
   *     directory
   * @throws IllegalStateException if this engine cannot start from a backup. The default
   *     implementation always throws
   */
  default void beginLog(PluginContext context, ConsensusOptions options, AppliedPoint point) {
    throw new IllegalStateException(
        "the consensus engine '" + descriptor().name() + "' cannot start from a backup");
  }
}
