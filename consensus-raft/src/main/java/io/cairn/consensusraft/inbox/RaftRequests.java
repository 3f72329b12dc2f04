// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.inbox;

import io.cairn.consensusraft.core.Input;
import io.cairn.consensusraft.snapshot.ReceivedSnapshot;
import io.cairn.consensusraft.wire.ChangeFormat;
import io.cairn.consensusraft.wire.FrameCodec;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.Proposal;
import io.cairn.spi.network.PeerNetwork;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A request or event in the inbox. Ordinary proposals and direct inputs to the Raft core do not use
 * this type.
 */
public sealed interface RaftRequests {
  /** A membership change. */
  record Change(ConfigurationChange change, Proposal proposal) implements RaftRequests {
    public Input.ProposeChange toInput(long self) {
      boolean leaves = change.kind() == ConfigurationChange.Kind.REMOVE && change.member() == self;
      return new Input.ProposeChange(0, ChangeFormat.encode(change), this, leaves);
    }
  }

  /** A request for a read index. */
  record Read(CompletableFuture<Long> future) implements RaftRequests {}

  /** A request to transfer leadership to a member. */
  record Transfer(long to, CompletableFuture<Void> future) implements RaftRequests {}

  /** A snapshot request from a member that has lost its state. */
  record SnapshotWanted(long member) implements RaftRequests {}

  /** A request to stop. */
  record Stop(CompletableFuture<Void> future) implements RaftRequests {}

  /** Reports that another lane has finished a task that produces no input for the Raft core. */
  record WorkDone() implements RaftRequests {}

  /**
   * Reports that one of the concurrent syncs of the log has completed.
   *
   * @param token identifies the last log write that the sync made durable; 0 if nothing was left to
   *     sync
   */
  record Synced(int slot, long token, long nanos) implements RaftRequests {}

  /** Reports that another lane has finished a task. {@code input} is the task's result. */
  record Outcome(Input input) implements RaftRequests {}

  /** Messages and connection events from other members. */
  sealed interface OfMembers extends RaftRequests {}

  /**
   * A frame arrived from another member.
   *
   * @param weight the frame's size in bytes, as counted toward the queue's limit
   */
  record Received(FrameCodec.Frame frame, long weight) implements OfMembers {}

  /** Another member has accepted or refused a connection from this member. */
  record Judged(long member, PeerNetwork.@Nullable Refusal refusal) implements OfMembers {}

  /** The server knows that {@code member} has taken over. */
  record Superseded(long member, CompletableFuture<Void> recorded) implements OfMembers {}

  /** The server knows that the refusal by {@code member} is not due to a takeover. */
  record Explained(long member) implements OfMembers {}

  /** A complete snapshot has arrived. */
  record Arrived(ReceivedSnapshot receivedSnapshot) implements OfMembers {}
}
