// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import java.util.stream.Stream;

/** How a member takes part in automatic membership changes. */
public enum JoinMode {
  /** Only an operator changes the membership. Releases without automatic changes have this mode. */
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

  /** The number in a {@link ClusterDescription}. */
  final int code;

  JoinMode(int code) {
    this.code = code;
  }

  /** The mode with that code. An unknown code gives a mode that permits no automatic changes. */
  static JoinMode of(long code) {
    return Stream.of(values()).filter(mode -> mode.code == code).findAny().orElse(MANUAL);
  }
}
