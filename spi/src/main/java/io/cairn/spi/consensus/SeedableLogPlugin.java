// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.consensus;

import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.plugin.PluginContext;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * A shared log that lets the server check a <em>seed</em>: the state from which {@code
 * --force-new-cluster} creates a missing log. The server refuses a seed that lacks entries which
 * the member has seen, and gives the new cluster its own id and unused revisions.
 *
 * <p>The server calls these methods before it creates the engine. They may block.
 */
@ThreadSafe
public interface SeedableLogPlugin extends SharedLogPlugin {
  /**
   * How far a member has followed the log. After a crash, its stored state may be older.
   *
   * @param index the highest index that the member knows to be committed
   * @param revision the highest {@linkplain StateMachine#revision revision} that it has reached
   */
  record Seen(long index, long revision) {}

  /**
   * Like {@link #openCluster}, but returns an empty result instead of creating the log.
   *
   * @throws ConsensusException if a stop is requested first
   */
  OptionalLong findCluster(PluginContext context, CompletableFuture<?> stopRequested);

  /** Reads how far the member with the data directory {@code disk} has come; empty if unknown. */
  Optional<Seen> findSeen(Disk disk) throws IOException;

  /** Durably detaches the data directory from its log. The new log begins after {@code seed}. */
  void detach(Disk disk, Seen seed) throws IOException;
}
