// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.consensus;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.plugin.PluginContext;
import java.util.function.Supplier;

/**
 * A consensus plugin that can read its log without starting, for the backup of a stopped member.
 *
 * <p><b>Blocking.</b> Both methods block on the disk. <b>Ownership.</b> The context offers the
 * options, the {@code EventLog} and the {@code Disk} of a temporary copy of the data directory,
 * which the plugin may change. <b>Failure.</b> {@link ConsensusException} if the log is damaged, or
 * does not match the state.
 */
@ThreadSafe
public interface ReplayableLogPlugin extends ConsensusPlugin {
  /** Returns what {@link Consensus#truncatedIndex} returns for this log. */
  long truncatedIndex(PluginContext context, ConsensusOptions options);

  /**
   * Applies all entries after {@code applied} on the calling thread. That includes those which are
   * not known to be committed, because they may have been acknowledged.
   *
   * @param machine is called at most once, and only if there are such entries
   */
  void replayLog(
      PluginContext context,
      ConsensusOptions options,
      AppliedPoint applied,
      Supplier<StateMachine> machine);
}
