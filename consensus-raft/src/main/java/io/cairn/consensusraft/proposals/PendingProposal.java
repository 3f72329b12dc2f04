// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.proposals;

import io.cairn.consensusraft.inbox.RaftRequests;
import io.cairn.spi.consensus.Proposal;

/**
 * A proposal that was made by this process and is not in the local log.
 *
 * @param origin the proposal itself, or the membership change request that wraps it
 * @param deadline the time at which the caller gets a timeout
 */
public record PendingProposal(Object origin, long deadline) {
  /** Returns the proposal's size in bytes, as used for the size limits. */
  public int weight() {
    return proposal().payload().length();
  }

  /** Whether the proposal's deadline has passed. */
  public boolean isOver(long now) {
    return deadline - now <= 0;
  }

  boolean isRecalled() {
    return proposal().isRecalled();
  }

  boolean isHeld() {
    return origin instanceof Proposal command && command.isHeld();
  }

  private Proposal proposal() {
    return origin instanceof RaftRequests.Change change ? change.proposal() : (Proposal) origin;
  }
}
