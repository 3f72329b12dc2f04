// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import java.util.Locale;

/**
 * The rules of docs/internals/leadership.md, and the ways in which a leader is confirmed. A batch
 * reports how often each has fired, and fails if one never has.
 */
public enum LeadershipRule {
  SILENCE("nothing has arrived from the leader"),
  EXIT("the leader's process has exited"),
  DISTRUST("a majority has found the log late"),
  START("fast-forwarding"),
  CONSENT(""),
  RIVALS(""),
  QUORUM("no majority has responded"),
  SIGN_OF_LIFE(""),
  TRANSFER("this member is taking over"),
  HAND_OVER_FOR_LINKS("its links are slow"),
  HAND_OVER_FOR_STATE_MACHINE("it has stopped applying"),
  PAUSE("will not offer to lead"),
  READ_BY_INDEX(""),
  READ_BY_POLL(""),
  RENEWAL_BY_INDEX(""),
  RENEWAL_BY_POLL(""),
  RENEWAL_BY_SENDER("");

  /** The words with which a member logs the rule; empty if the simulator observes it otherwise. */
  private final String words;

  LeadershipRule(String words) {
    this.words = words;
  }

  /** The name of the rule's counter. */
  public String text() {
    return "rule: " + name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  boolean isLoggedBy(String line) {
    return !words.isEmpty() && line.contains(words);
  }
}
