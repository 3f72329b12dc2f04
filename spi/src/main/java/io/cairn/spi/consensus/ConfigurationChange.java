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
    /** A new member that votes. */
    ADD_VOTER,
    /** A new member without a vote. */
    ADD_LEARNER,
    /** A learner becomes a voter. */
    PROMOTE,
    /** The member leaves permanently. */
    REMOVE,
    /** Only the state machine's data about the member changes. */
    UPDATE
  }
}
