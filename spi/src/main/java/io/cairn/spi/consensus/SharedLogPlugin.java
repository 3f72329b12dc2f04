// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.consensus;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.plugin.PluginContext;
import java.util.concurrent.CompletableFuture;

/**
 * A consensus plugin whose members share one external log.
 *
 * <p>The server ignores {@code --initial-cluster} for such an engine, and passes no initial
 * members. A new member picks a random id and adds itself by calling {@link
 * Consensus#proposeChange}. With {@link ConsensusOptions#forceNewCluster}, the engine creates a
 * missing log from the member's state.
 */
@ThreadSafe
public interface SharedLogPlugin extends ConsensusPlugin {
  @Override
  SharedLogConsensus create(PluginContext context, ConsensusOptions options);

  /**
   * Returns the id of the cluster that the log belongs to, and creates the log if there is none.
   * The server calls this for a member without a data directory. The call may block until the log
   * can be reached.
   *
   * @param stopRequested completes when the server is asked to stop
   * @throws ConsensusException if a stop is requested first
   */
  long openCluster(PluginContext context, CompletableFuture<?> stopRequested);

  /**
   * Writes nothing, because the member has no log of its own. Its first start creates the shared
   * log from the restored state, with {@link ConsensusOptions#forceNewCluster}.
   */
  @Override
  default void beginLog(PluginContext context, ConsensusOptions options, AppliedPoint point) {}
}
