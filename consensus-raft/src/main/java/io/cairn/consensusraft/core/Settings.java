// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.core;

/**
 * The limits and timeouts of a Raft core.
 *
 * @param electionTicks ticks without a leader before a follower campaigns; the actual timeout is
 *     random, at least this value and less than twice this value
 * @param heartbeatTicks ticks between two heartbeats of a leader
 * @param preVote whether a member holds a pre-vote before it raises the term
 * @param appendBytesMax entry bytes per append message; a larger single entry is sent alone
 * @param inflightMax unacknowledged appends per follower
 * @param inflightBytesMax entry bytes in unacknowledged appends per follower
 * @param applyBytesMax entry bytes passed to the state machine and not yet reported as applied
 * @param pendingBytesMax the limit on a leader's pending proposals, in bytes. A proposal is pending
 *     while it waits to be committed or written to the leader's disk, before it is passed to the
 *     state machine
 * @param readsMax the limit on read-index requests that wait for a round of leadership confirmation
 * @param windowBytesMax bytes of applied entries kept in memory for followers that lack them
 * @param backlogBytesMax the limit on entry bytes in memory; beyond it, the content of unapplied
 *     entries is kept only in stable storage until they are applied
 * @param unappliedBytesMax the limit on unapplied entry bytes; beyond it, a member delays its
 *     acknowledgements
 */
public record Settings(
    int electionTicks,
    int heartbeatTicks,
    boolean preVote,
    int appendBytesMax,
    int inflightMax,
    int inflightBytesMax,
    int applyBytesMax,
    int pendingBytesMax,
    int readsMax,
    int windowBytesMax,
    long backlogBytesMax,
    long unappliedBytesMax) {

  /** Refuses settings with which a cluster cannot work. */
  public Settings {
    if (heartbeatTicks < 1 || electionTicks <= heartbeatTicks) {
      throw new IllegalArgumentException(
          "electionTicks must exceed heartbeatTicks, found "
              + electionTicks
              + " and "
              + heartbeatTicks);
    }
    if (inflightMax < 1 || readsMax < 1) {
      throw new IllegalArgumentException("inflightMax and readsMax must be positive");
    }
  }

  /**
   * Returns settings like etcd's: one heartbeat per tick, and the given election timeout in ticks.
   */
  public static Settings of(int electionTicks) {
    return new Settings(
        electionTicks,
        1,
        true,
        1 << 20,
        512,
        16 << 20,
        16 << 20,
        64 << 20,
        1 << 16,
        16 << 20,
        128 << 20,
        128 << 20);
  }
}
