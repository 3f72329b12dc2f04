// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.core;

import java.util.ArrayList;
import java.util.List;

/**
 * Linearizable reads that wait for a read index, and the round that provides the index.
 *
 * <p>A round is one confirmation of the leader's commit index. A round serves the reads that were
 * waiting when it began; later reads wait for the next round. On a leader a round is confirmed by a
 * quorum of heartbeat responses (dissertation 6.4), on a follower by the leader's response.
 */
final class ReadIndexQueue {

  /** A read-index request that a follower sent on behalf of its own clients. */
  record Remote(long member, long request) {}

  private List<Object> waiting = new ArrayList<>();
  private List<Remote> waitingRemotes = new ArrayList<>();
  private List<Object> served = new ArrayList<>();
  private List<Remote> servedRemotes = new ArrayList<>();
  private long round;
  private long roundIndex;
  private boolean open;

  /**
   * Creates an empty queue.
   *
   * @param firstRound the number of the first round. It differs between runs of the process, so
   *     that a late response to an earlier run is not mistaken for a response to the current run
   */
  ReadIndexQueue(long firstRound) {
    this.round = firstRound;
  }

  ReadIndexQueue copy() {
    ReadIndexQueue copy = new ReadIndexQueue(round);
    copy.waiting = new ArrayList<>(waiting);
    copy.waitingRemotes = new ArrayList<>(waitingRemotes);
    copy.served = new ArrayList<>(served);
    copy.servedRemotes = new ArrayList<>(servedRemotes);
    copy.roundIndex = roundIndex;
    copy.open = open;
    return copy;
  }

  int size() {
    return waiting.size() + served.size();
  }

  void add(Object origin) {
    waiting.add(origin);
  }

  /**
   * Removes the reads in {@code oldest} from the queue, because they have timed out. Reads in the
   * current round are kept. Without this cleanup, the queue would fill up during a long period
   * without a leader.
   */
  void expired(List<?> oldest) {
    int first = waiting.isEmpty() ? -1 : oldest.indexOf(waiting.getFirst());
    if (first >= 0) {
      waiting.subList(0, Math.min(waiting.size(), oldest.size() - first)).clear();
    }
  }

  /**
   * Adds a follower's read-index request. It replaces older requests of that follower, which the
   * follower has abandoned.
   */
  void addRemote(long member, long request) {
    waitingRemotes.removeIf(remote -> remote.member == member);
    waitingRemotes.add(new Remote(member, request));
  }

  boolean hasWaiting() {
    return !waiting.isEmpty() || !waitingRemotes.isEmpty();
  }

  boolean isOpen() {
    return open;
  }

  /** The sequence number of the latest read-index round. */
  long round() {
    return round;
  }

  /** Starts a read-index round that serves all waiting reads. */
  void begin(long index) {
    round++;
    roundIndex = index;
    open = true;
    List<Object> locals = served;
    served = waiting;
    waiting = locals;
    List<Remote> remotes = servedRemotes;
    servedRemotes = waitingRemotes;
    waitingRemotes = remotes;
  }

  /**
   * Called when the current read-index round is confirmed. The round's reads may then proceed at
   * the confirmed index.
   */
  void finish(CoreState state) {
    finish(state, roundIndex);
  }

  void finish(CoreState state, long index) {
    open = false;
    for (Object origin : served) {
      state.out.read(origin, index);
    }
    for (Remote remote : servedRemotes) {
      state.out.send(
          new Message.ReadIndexResponse(state.header(remote.member), remote.request, index));
    }
    served.clear();
    servedRemotes.clear();
  }

  /** Drops all waiting reads, because the leader has changed or is unknown. */
  void leaderLost(EffectsBuilder out) {
    for (Object origin : served) {
      out.drop(origin, Effects.DropReason.LEADER_CHANGED);
    }
    for (Object origin : waiting) {
      out.drop(origin, Effects.DropReason.LEADER_CHANGED);
    }
    served.clear();
    waiting.clear();
    servedRemotes.clear();
    waitingRemotes.clear();
    open = false;
  }

  void addTo(Fingerprint print) {
    print.add(waiting.size()).add(served.size()).add(round).add(roundIndex).add(open);
    print.add(waitingRemotes.size()).add(servedRemotes.size());
    waitingRemotes.forEach(remote -> print.add(remote.member).add(remote.request));
    servedRemotes.forEach(remote -> print.add(remote.member).add(remote.request));
  }
}
