// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.core;

import java.util.List;

/** A message between the cores of two members. */
public sealed interface Message {

  /** Returns the header, which identifies the sender, the receiver and the term. */
  Header header();

  /**
   * The fields common to all messages.
   *
   * @param from the sender
   * @param to the receiver
   * @param term the sender's term; for pre-votes the term it would campaign in
   * @param incarnation the incarnation of the sender's directory; see {@link
   *     Configuration.Member#incarnation}
   */
  record Header(long from, long to, long term, long incarnation) {}

  /**
   * Asks for a vote.
   *
   * @param pre whether this is a pre-vote, for which no member changes its state
   * @param forced whether the leader itself asked for the campaign, in which case members respond
   *     even if they have recently heard from that leader
   */
  record VoteRequest(Header header, boolean pre, boolean forced, long lastIndex, long lastTerm)
      implements Message {}

  /** The response to {@link VoteRequest}. */
  record VoteResponse(Header header, boolean pre, boolean granted) implements Message {}

  /** Carries the entries that follow {@code prevIndex}. A probe may carry no entries. */
  record AppendRequest(
      Header header, long prevIndex, long prevTerm, List<Entry> entries, long commit)
      implements Message {}

  /**
   * Tells a follower the commit index. The leader expects the follower's entry at {@code index} to
   * have the given term. The follower does not respond. If this message is lost or the logs do not
   * match, the next append or heartbeat detects the problem.
   *
   * @param term the term of the entry at {@code index}
   */
  record CommitNotice(Header header, long index, long term, long commit) implements Message {}

  /** Reports that the sender's durable log matches the leader's log up to {@code match}. */
  record AppendAccepted(Header header, long match) implements Message {}

  /**
   * The sender's log does not match the leader's at {@code rejectedIndex}.
   *
   * @param hintIndex the last index where the logs may agree, judging by the sender's log
   * @param hintTerm the term of the sender's entry at {@code hintIndex}
   */
  record AppendRejected(Header header, long rejectedIndex, long hintIndex, long hintTerm)
      implements Message {}

  /**
   * Keeps followers from campaigning, and confirms read-index rounds.
   *
   * @param commit the commit index, capped at the last entry that the receiver has acknowledged
   * @param round the newest read-index round
   */
  record Heartbeat(Header header, long commit, long round) implements Message {}

  /** The response to {@link Heartbeat}. */
  record HeartbeatResponse(Header header, long round) implements Message {}

  /**
   * A complete snapshot has been received. Its content travels on a separate channel; the receiving
   * member creates this message when the whole snapshot has arrived and been checked.
   */
  record InstallSnapshot(Header header, SnapshotPoint point) implements Message {}

  /** The leader asks the receiver to campaign at once. */
  record TimeoutNow(Header header) implements Message {}

  /** A follower asks for a read index. */
  record ReadIndexRequest(Header header, long request) implements Message {}

  /** The response to {@link ReadIndexRequest}. */
  record ReadIndexResponse(Header header, long request, long index) implements Message {}

  /** Tells a leader that the sender has a newer term. */
  record StaleTerm(Header header) implements Message {}
}
