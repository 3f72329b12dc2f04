// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.consensus.SharedLogPlugin;
import io.cairn.spi.consensus.StoppedMember;
import io.cairn.spi.plugin.PluginContext;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The consensus engine of a member.
 *
 * @param factory creates the engine once the member's ids are known
 * @param stopped inspects the engine's files before that
 * @param sharedLog empty if a quorum of the members keeps the log
 */
public record ConsensusSource(
    Function<ConsensusOptions, Consensus> factory,
    StoppedMember stopped,
    Optional<SharedLog> sharedLog) {
  /** An external log. The member passes the other two values to the plugin's blocking calls. */
  public record SharedLog(
      SharedLogPlugin plugin, PluginContext context, CompletableFuture<?> stopRequested) {}
}
