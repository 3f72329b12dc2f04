// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.consensus;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.network.PeerNetwork;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * An engine whose member neither votes nor acknowledges entries after a peer has refused it as
 * {@linkplain PeerNetwork.Refusal#REMOVED removed}. That peer may have {@linkplain
 * ForcibleConsensus taken over}, and the removed members must not form a second cluster. The server
 * finds out the reason, unless the refusal already says {@link PeerNetwork#ON_REQUEST}. An
 * abstention outlasts restarts, except a forced one.
 *
 * <p><b>Threads.</b> Any. <b>Blocking.</b> Never; changes take effect later, in the order of the
 * calls.
 */
@ThreadSafe
public interface AbstainingConsensus extends Consensus {
  /**
   * Makes the engine abstain after a refusal. Call this method before {@link #start}.
   *
   * @param listener called on a lane when {@link #abstainsFor} has grown. It must not block
   */
  void whenAbstaining(Runnable listener);

  /** The peers because of which this member abstains. The list is empty before the start. */
  List<Long> abstainsFor();

  /**
   * Abstains as if {@code peer} had refused this member. The stage completes once that is durable.
   */
  CompletionStage<Void> abstain(long peer);

  /** Disregards the refusal by {@code peer}, because the server knows that it is no takeover. */
  void resume(long peer);
}
