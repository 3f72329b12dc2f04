// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.availability;

import static io.cairn.kernel.availability.Ticks.ELECTION;
import static io.cairn.kernel.availability.Ticks.LASTING;
import static io.cairn.kernel.availability.Ticks.PROMPT;

import io.cairn.kernel.request.Availability.State;

/**
 * What is known at one tick, and what the member can therefore serve. If a majority responds and is
 * no better off, as during an election, waiting is best. All durations are ticks.
 *
 * @param readWait the age of the trial read that is in progress
 * @param readLag that age, or the duration of the previous read if that is longer
 * @param diskLag how long an applied entry takes to become durable
 * @param idle how long the state machine has done no work
 * @param unrenewable how long the renewal of a lease would have failed
 * @param peerServing how long some other voter has served promptly
 * @param isAlone whether no voter serves and no majority responds
 * @param isDiverting whether the member sends its clients elsewhere already
 */
record Findings(
    long readWait,
    long readLag,
    long diskLag,
    long idle,
    long unrenewable,
    long peerServing,
    boolean isAlone,
    boolean isDiverting) {

  State state() {
    if (isBlocked() && (hasAlternative() || isAlone)) {
      return State.UNAVAILABLE;
    }
    if (readsLaterThanAPeer() || (isDiskLate() && hasAlternative())) {
      return State.BEHIND;
    }
    return State.SERVING;
  }

  /** Whether streams of renewals may stay on this member. */
  boolean renews() {
    if (state() != State.SERVING) {
      return unrenewable <= PROMPT;
    }
    // With a shared log, reads work although the leader is out of reach.
    boolean failsOnlyRenewals = unrenewable >= ELECTION && readWait <= PROMPT;
    return !failsOnlyRenewals;
  }

  /** With a late disk, the leader's flow control may still let entries trickle in. */
  private boolean isBlocked() {
    boolean makesNoProgress = idle >= ELECTION || unrenewable >= ELECTION;
    return readWait >= ELECTION && (makesNoProgress || isDiskLate());
  }

  /** An election among the others briefly slows them, which is no reason to take clients back. */
  private boolean hasAlternative() {
    return peerServing >= PROMPT || isDiverting;
  }

  /** Clients leave while the member still serves from memory, so that none loses a write. */
  private boolean isDiskLate() {
    return diskLag >= LASTING / 2;
  }

  /** Clients leave after a lasting delay, and return only when reads are prompt again. */
  private boolean readsLaterThanAPeer() {
    long tolerated = isDiverting ? PROMPT : LASTING;
    return readLag > tolerated && peerServing > tolerated;
  }
}
