// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.consensus;

import io.cairn.spi.store.Bytes;

/**
 * A membership change that concerns one member.
 *
 * @param kind the kind of change
 * @param member the member that it concerns
 * @param context data for the state machine; opaque to the engine
 */
public record ConfigurationChange(Kind kind, long member, Bytes context) {
  /** The kinds of membership changes. */
  public enum Kind {
    /** A new member joins as a voter. */
    ADD_VOTER,
    /** A new member joins as a learner, which has no vote. */
    ADD_LEARNER,
    /** A learner becomes a voter. */
    PROMOTE,
    /** The member leaves permanently. */
    REMOVE,
    /**
     * The member's metadata in the state machine changes. The sets of voters and learners stay the
     * same.
     */
    UPDATE
  }
}
