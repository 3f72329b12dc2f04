// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.proposals;

import io.cairn.consensusraft.inbox.RaftRequests;
import io.cairn.spi.consensus.Proposal;

/**
 * A proposal that was made by this process and is not in the local log.
 *
 * @param origin the proposal, or a membership change that contains the proposal
 * @param deadline when the proposal times out for its caller
 */
public record PendingProposal(Object origin, long deadline) {
  /** Returns the number of bytes that the proposal counts toward size limits. */
  public int weight() {
    return origin instanceof RaftRequests.Change change
        ? change.proposal().payload().length()
        : ((Proposal) origin).payload().length();
  }

  /** Whether the proposal's deadline has passed. */
  public boolean isOver(long now) {
    return deadline - now <= 0;
  }
}
