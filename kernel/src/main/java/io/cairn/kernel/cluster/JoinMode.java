// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import java.util.stream.Stream;

/** How a member takes part in automatic membership changes. */
public enum JoinMode {
  /**
   * Only an operator changes the membership. Members of releases that do not support automatic
   * changes are treated as having this mode.
   */
  MANUAL(0),
  /**
   * The member admits other members while it is the leader. If it is a learner, it asks to be
   * promoted.
   */
  VOTER(1),
  /**
   * The member admits other members while it is the leader. If it is a learner, it does not ask for
   * promotion.
   */
  LEARNER(2);

  /** The number that encodes this mode in a {@link ClusterDescription}. */
  final int code;

  JoinMode(int code) {
    this.code = code;
  }

  /** Returns the mode with the given code, or {@link #MANUAL} if the code is unknown. */
  static JoinMode of(long code) {
    return Stream.of(values()).filter(mode -> mode.code == code).findAny().orElse(MANUAL);
  }
}
