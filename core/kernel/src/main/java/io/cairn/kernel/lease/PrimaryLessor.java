// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.lease;

import io.cairn.kernel.state.State;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.environment.OnLane;

/**
 * Decides when this member starts and stops tracking lease deadlines.
 *
 * <p>Being the leader is not enough: entries of earlier terms may still have to be applied,
 * including revokes by the former leader. If this member confirmed a keep-alive too early, such a
 * revoke could delete the lease that was just renewed. Once an entry of the member's own term has
 * been applied, all entries of earlier terms have been applied too. A former leader's revoke may
 * still enter the log afterwards, but it carries the old term and therefore has no effect.
 */
@OnLane("apply")
final class PrimaryLessor {
  private final LeaseRegistry registry;
  private final LeaseClock clock;
  private final StatePublisher statePublisher;
  private final long extensionMillis;
  // The current term, if this member is the leader but has not yet applied an entry of that term;
  // otherwise 0.
  private long awaitedTerm;

  PrimaryLessor(
      LeaseRegistry registry,
      LeaseClock clock,
      StatePublisher statePublisher,
      long extensionMillis) {
    this.registry = registry;
    this.clock = clock;
    this.statePublisher = statePublisher;
    this.extensionMillis = extensionMillis;
  }

  void leadership(Leadership leadership) {
    if (!leadership.self()) {
      awaitedTerm = 0;
      if (clock.term() != 0) {
        clock.demote();
      }
    } else if (clock.term() != leadership.term()) {
      clock.demote();
      awaitedTerm = leadership.term();
      published(statePublisher.state());
    }
  }

  void published(State state) {
    if (awaitedTerm != 0 && state.appliedTerm() >= awaitedTerm) {
      clock.promote(awaitedTerm, registry.listLeases(), extensionMillis);
      awaitedTerm = 0;
    }
  }
}
