// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.proposals;

import io.cairn.consensusraft.core.Effects.RoleKind;
import io.cairn.consensusraft.core.Effects.RoleView;
import io.cairn.consensusraft.core.Input;
import io.cairn.consensusraft.inbox.Inbox;
import io.cairn.spi.consensus.DropReason;
import io.cairn.spi.consensus.Proposal;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Collects proposals into batches for the core.
 *
 * <p>Even a small batch causes messages, wake-ups and a sync on every member. This overhead is most
 * of the cost of a proposal under load. So while {@link #BATCHES_MAX} batches are uncommitted, the
 * next batch waits. It waits until an earlier batch is committed, until it holds {@link
 * Inbox#BATCH_BYTES_ENOUGH} bytes, or until a tick has passed. With only one caller, no batch has
 * to wait. Under load, a batch waits for a fraction of a round trip.
 */
@OnLane("raft")
public final class ProposalBatcher {
  private static final int BATCHES_MAX = 3;

  /**
   * The maximum number of uncommitted batches while several syncs run concurrently. The normal
   * limit is too low in that mode: a new batch would wait for an earlier batch to commit, and would
   * miss the next sync.
   */
  private static final int OVERLAPPING_BATCHES_MAX = 32;

  private int batchesMax = BATCHES_MAX;
  private List<Bytes> payloads = new ArrayList<>();
  private List<Proposal> proposals = new ArrayList<>();
  private long bytes;

  /** The last index of each batch that is not committed yet. */
  private final Deque<Long> ends = new ArrayDeque<>();

  private boolean leads;
  private long commit;

  /** Adds a proposal to the batch. */
  public void add(Proposal proposal) {
    proposals.add(proposal);
    payloads.add(proposal.payload());
    bytes += proposal.payload().length();
  }

  /** Whether the current batch is empty. */
  public boolean isEmpty() {
    return proposals.isEmpty();
  }

  /**
   * Updates the list of uncommitted batches after a step of the Raft core. Only the leader has
   * uncommitted batches.
   */
  public void stepped(RoleView role, boolean syncsOverlap) {
    batchesMax = syncsOverlap ? OVERLAPPING_BATCHES_MAX : BATCHES_MAX;
    leads = role.kind() == RoleKind.LEADER;
    commit = role.commit();
    if (!leads) {
      ends.clear();
    }
    while (!ends.isEmpty() && ends.getFirst() <= commit) {
      ends.removeFirst();
    }
  }

  /** Whether new proposals must wait because too many batches are still uncommitted. */
  public boolean isOn() {
    return ends.size() >= batchesMax;
  }

  /** Whether the current batch should be proposed now. */
  public boolean isDue() {
    return !proposals.isEmpty() && (bytes >= Inbox.BATCH_BYTES_ENOUGH || !isOn());
  }

  /** Returns the current batch and starts a new one. */
  public Input.Propose take() {
    Input.Propose batch = new Input.Propose(0, payloads, proposals);
    payloads = new ArrayList<>();
    proposals = new ArrayList<>();
    bytes = 0;
    return batch;
  }

  /**
   * Called when the core has appended a batch. {@code lastIndex} is the new last index of the log.
   */
  public void taken(long lastIndex) {
    if (leads && lastIndex > commit) {
      ends.addLast(lastIndex);
    }
  }

  /** Drops all waiting proposals. */
  public void stop(Inbox inbox) {
    proposals.forEach(proposal -> ProposalTracker.drop(inbox, proposal, DropReason.STOPPED));
    var _ = take();
  }
}
