// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.core;

/** Why a member has ceased to follow a leader, or to lead. No decision depends on it. */
public enum LeaderLoss {
  SILENCE("nothing has arrived from the leader for an election timeout"),
  EXIT("the leader's process has exited"),
  DISTRUST("a majority has found the log late; check the network of the former leader"),
  NO_MAJORITY("no majority has responded to this member for an election timeout"),
  TAKE_OVER("this member is taking over from the leader"),
  LATER_TERM("another member has begun a later term");

  private final String text;

  LeaderLoss(String text) {
    this.text = text;
  }

  /** Returns the cause in words for the log. */
  public String text() {
    return text;
  }
}
