// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.core;

/**
 * The state that Raft requires a member to persist.
 *
 * @param term the newest term that the member has seen
 * @param vote the candidate that the member voted for in that term, or 0
 * @param commit a lower bound of the commit index; unlike term and vote, it may be out of date
 */
public record HardState(long term, long vote, long commit) {
  /** The state of a new member. */
  public static final HardState INITIAL = new HardState(0, 0, 0);
}
