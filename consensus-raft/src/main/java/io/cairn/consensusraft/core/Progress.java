// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.core;

/**
 * A leader's view of one follower's log.
 *
 * <table>
 * <caption>States</caption>
 * <tr><th>state</th><th>sends</th><th>next state</th></tr>
 * <tr><td>PROBE</td><td>one append at a time, to find where the logs agree</td><td>REPLICATE when
 * an append is accepted; SNAPSHOT when the log is compacted beyond the probed index</td></tr>
 * <tr><td>REPLICATE</td><td>a pipeline, bounded by messages and bytes</td><td>PROBE when an append
 * is rejected or lost; SNAPSHOT when the log is compacted beyond the next entry to send</td></tr>
 * <tr><td>SNAPSHOT</td><td>nothing</td><td>REPLICATE when the follower acknowledges an index that
 * the log
 * still
 *     holds; PROBE when the transfer has ended</td></tr>
 * </table>
 */
final class Progress {
  enum State {
    PROBE,
    REPLICATE,
    SNAPSHOT
  }

  final long id;
  final Inflight inflight;
  State state = State.PROBE;

  /** The last index up to which the follower's durable log is known to match the leader's log. */
  long match;

  /** The index of the next entry to send. It is always greater than {@code match}. */
  long next;

  /**
   * Whether the leader must wait for the follower's next message before it probes again. The leader
   * waits if an append is unacknowledged or the follower does not respond. Only the PROBE state
   * uses this flag.
   */
  boolean paused;

  /** Whether entries for this follower are being read back from the leader's disk. */
  boolean paging;

  /**
   * Whether an append is due even without new entries, because earlier appends may have been lost.
   */
  boolean due;

  /**
   * Whether the next heartbeat response allows the leader to resend entries that may have been
   * lost. The flag is set only once per heartbeat interval. Every read-index round also produces a
   * heartbeat response, so without this limit a stalled follower would be sent the same entries
   * thousands of times a second.
   */
  boolean mayRepeat = true;

  /** Whether a message from the follower has arrived since the last quorum check. */
  boolean active;

  /** The commit index that the last append or commit notice carried. */
  long sentCommit;

  /**
   * The highest index that the follower's clients are waiting for. The follower is notified
   * promptly when this index is committed.
   */
  long awaited;

  /** The newest read-index round that the follower has confirmed. */
  long confirmedRound;

  Progress(long id, long next, Settings settings) {
    this(id, next, new Inflight(settings.inflightMax(), settings.inflightBytesMax()));
  }

  private Progress(long id, long next, Inflight inflight) {
    this.id = id;
    this.next = next;
    this.inflight = inflight;
  }

  Progress copy() {
    Progress copy = new Progress(id, next, inflight.copy());
    copy.state = state;
    copy.match = match;
    copy.paused = paused;
    copy.paging = paging;
    copy.due = due;
    copy.mayRepeat = mayRepeat;
    copy.active = active;
    copy.sentCommit = sentCommit;
    copy.awaited = awaited;
    copy.confirmedRound = confirmedRound;
    return copy;
  }

  /** Whether an append may be sent. */
  boolean ready() {
    return !paging
        && switch (state) {
          case PROBE -> !paused;
          case REPLICATE -> due || !inflight.full();
          case SNAPSHOT -> false;
        };
  }

  /** Called when an append that ends with {@code lastIndex} has been sent. */
  void sent(long lastIndex, int bytes, boolean empty, long commit) {
    due = false;
    sentCommit = commit;
    switch (state) {
      case PROBE -> paused = true;
      case REPLICATE -> {
        if (!empty) {
          inflight.add(lastIndex, bytes);
          next = lastIndex + 1;
        }
      }
      case SNAPSHOT ->
          throw new IllegalStateException(
              "cannot send entries to a member that is receiving a snapshot");
    }
  }

  /**
   * Called when the follower has acknowledged all entries up to {@code index}. The leader's log has
   * been compacted up to {@code cut}.
   */
  void accepted(long index, long cut) {
    boolean news = index > match;
    match = Math.max(match, index);
    next = Math.max(next, match + 1);
    switch (state) {
      case PROBE -> {
        if (news || index == match) {
          replicate();
        }
      }
      case REPLICATE -> inflight.freeTo(index);
      case SNAPSHOT -> {
        if (match >= cut) {
          replicate();
        }
      }
    }
  }

  /** Whether this follower can take over leadership sooner than {@code other}. */
  boolean isBetterSuccessorThan(Progress other) {
    boolean follows = state == State.REPLICATE;
    return follows == (other.state == State.REPLICATE) ? match > other.match : follows;
  }

  /**
   * Called when the follower's log differs from the leader's log at index {@code rejected}. {@code
   * guess} is an index at which the logs may match.
   */
  void rejected(long rejected, long guess) {
    switch (state) {
      case REPLICATE -> {
        if (rejected > match) {
          probeFrom(match + 1);
        }
      }
      case PROBE -> {
        if (rejected == next - 1) {
          probeFrom(Math.max(Math.min(rejected, guess + 1), match + 1));
        }
      }
      case SNAPSHOT -> {}
    }
  }

  void probeFrom(long index) {
    state = State.PROBE;
    next = index;
    paused = false;
    due = true;
    inflight.clear();
  }

  void snapshot() {
    state = State.SNAPSHOT;
    inflight.clear();
  }

  private void replicate() {
    state = State.REPLICATE;
    next = match + 1;
    paused = false;
    inflight.clear();
  }

  void addTo(Fingerprint print) {
    print
        .add(id)
        .add(
            switch (state) {
              case PROBE -> 1;
              case REPLICATE -> 2;
              case SNAPSHOT -> 3;
            })
        .add(match)
        .add(next)
        .add(paused)
        .add(paging)
        .add(due)
        .add(mayRepeat);
    print.add(active).add(sentCommit).add(confirmedRound).add(Math.max(awaited, sentCommit));
    inflight.addTo(print);
  }
}
