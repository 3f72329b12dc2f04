// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import io.cairn.consensusraft.core.Input;
import io.cairn.consensusraft.core.RaftCore;
import io.cairn.internal.Scale;
import io.cairn.spi.consensus.StateMachine;
import io.cairn.spi.environment.OnLane;
import java.util.List;

/**
 * Allows this member to apply committed commands before it has synced them to its own log (C1). A
 * slow local disk then does not delay the member's clients.
 */
@OnLane("raft")
final class EarlyApply {
  /**
   * Entries that are applied early must stay in memory until they are durable. This constant limits
   * their total size.
   */
  private static final int UNLOGGED_BYTES_MAX = 4 << 20;

  private final RaftCore core;
  private final StateMachine machine;
  private boolean isAllowed;
  private long logged = -1;

  EarlyApply(RaftCore core, StateMachine machine) {
    this.core = core;
    this.machine = machine;
  }

  /**
   * Asks the state machine whether it accepts entries that are not yet durable on this member. If
   * that setting has changed, this method adds a notification for the core to {@code inputs}.
   */
  void addConsent(List<Input> inputs) {
    if (isAllowed != machine.appliesBeforeLogged()) {
      isAllowed = !isAllowed;
      inputs.add(new Input.UnloggedLimit(isAllowed ? Scale.bytes(UNLOGGED_BYTES_MAX) : 0));
    }
  }

  /** Called after each step of the core, before its entries go to the state machine. */
  void stepped() {
    if (core.loggedIndex() > logged) {
      logged = core.loggedIndex();
      machine.logged(logged);
    }
  }
}
