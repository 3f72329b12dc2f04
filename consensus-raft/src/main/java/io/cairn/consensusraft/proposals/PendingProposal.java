// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.proposals;

import io.cairn.consensusraft.inbox.RaftRequests;
import io.cairn.spi.consensus.Proposal;

/**
 * A proposal of this process that is not in the local log.
 *
 * @param origin the proposal, or a change that carries one
 * @param deadline when the proposal times out for its caller
 */
public record PendingProposal(Object origin, long deadline) {
  /** The size of the proposal for byte limits. */
  public int weight() {
    return origin instanceof RaftRequests.Change change
        ? change.proposal().payload().length()
        : ((Proposal) origin).payload().length();
  }

  /** Whether its deadline has passed. */
  public boolean isOver(long now) {
    return deadline - now <= 0;
  }
}
