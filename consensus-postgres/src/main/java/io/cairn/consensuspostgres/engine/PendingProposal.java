// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import io.cairn.spi.consensus.Proposal;
import io.cairn.spi.environment.OnLane;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a local proposal from its admission until it is passed to the state machine or dropped.
 */
@OnLane("journal")
final class PendingProposal {
  final Entry entry;
  final long deadlineNanos;
  final Object client;

  /** The place in the {@link FairQueue}. */
  long turn;

  private @Nullable Proposal proposal;

  PendingProposal(Entry entry, Proposal proposal, long deadlineNanos) {
    this.entry = entry;
    this.proposal = proposal;
    this.deadlineNanos = deadlineNanos;
    this.client = proposal.client();
  }

  int bytes() {
    return entry.payload().length();
  }

  boolean isRecalled() {
    return proposal != null && proposal.isRecalled();
  }

  boolean isHeld() {
    return proposal != null && proposal.isHeld();
  }

  boolean isResolved() {
    return proposal == null;
  }

  /**
   * Marks the proposal as resolved. Only the first call returns the {@code Proposal}; later calls
   * return null (C3).
   */
  @Nullable Proposal resolve() {
    Proposal first = proposal;
    proposal = null;
    return first;
  }
}
