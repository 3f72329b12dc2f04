// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import java.util.stream.Stream;

/** How a member takes part in automatic membership changes. */
public enum JoinMode {
  /** Only an operator changes the membership. This is also assumed if a member names no mode. */
  MANUAL(0),
  /**
   * A leader in this mode admits new members. A learner in this mode asks to be promoted to voter.
   */
  VOTER(1),
  /**
   * A leader in this mode admits new members. A learner in this mode does not ask to be promoted.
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
