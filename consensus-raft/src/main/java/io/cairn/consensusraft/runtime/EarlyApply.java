// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import io.cairn.consensusraft.core.Input;
import io.cairn.consensusraft.core.RaftCore;
import io.cairn.spi.consensus.StateMachine;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scale;
import java.util.List;

/**
 * Lets committed commands be applied before this member's own log has synced them (C1), so that a
 * slow disk does not delay the member's clients.
 */
@OnLane("raft")
final class EarlyApply {
  /**
   * The maximum total size of the entries that are applied before they are durable. Such entries
   * stay in memory until they are durable.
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
   * Adds an input that tells the core whether it may apply entries before they are locally durable.
   * The input is added only when the state machine's setting has changed.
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
