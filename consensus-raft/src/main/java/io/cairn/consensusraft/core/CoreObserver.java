// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.core;

/**
 * Observes the inputs and effects of a core, so that simulations can check both against their
 * contracts. An observer must not change anything, and keeps no reference to the core's state. The
 * comment of each method says which lane calls it. If a whole process runs in one thread, the calls
 * come in the order of the events.
 */
public interface CoreObserver {
  /** Called from {@code start} when the log has been read. The core starts from this state. */
  void recovered(Recovered recovered);

  /** Called on the raft lane after a step of the core, before any effect is carried out. */
  void stepped(RaftCore core, Effects effects);

  /**
   * Called on the log lane once the log write identified by {@code token}, and all earlier writes,
   * have been synced.
   */
  void synced(long token);

  /** Called on the raft lane when a message is sent. */
  void leaves(Effects.Outgoing outgoing);

  /** Called when this member has durably recorded the restart count of another member. */
  void remembers(long member, long boot);
}
