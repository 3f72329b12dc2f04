// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.consensus;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;

/**
 * A command proposed for the log. On the proposing member, this object is passed to the state
 * machine with the committed entry (C3).
 */
@ThreadSafe
public interface Proposal {
  /** Returns the bytes to replicate. Every call returns the same slice. */
  Bytes payload();

  /**
   * Whether the proposer already has many proposals or bytes in flight. An engine may drop a busy
   * client's proposal when the queue of pending proposals is nearly full (C6). This prevents one
   * client from filling the queue and blocking all other clients.
   */
  default boolean isFromBusyClient() {
    return false;
  }

  /**
   * Returns an object that is equal for all proposals of one client. An engine keeps those in
   * order, but may let the proposals of other clients overtake them.
   */
  default Object client() {
    return Proposal.class;
  }

  /**
   * Whether the proposer has stopped waiting, or would rather try another member. An engine should
   * then neither send nor append the proposal again. It drops the proposal as {@link
   * DropReason#NO_LEADER}, provided that it can never be applied (C4). The result may change while
   * the proposal waits.
   */
  default boolean isRecalled() {
    return false;
  }

  /**
   * Whether this member could not learn the outcome at the moment. An engine should then keep an
   * unsent proposal waiting, as if there were no leader (C5), so that a timeout has no effect.
   */
  default boolean isHeld() {
    return false;
  }

  /**
   * Reports that the engine has dropped this proposal, and will not pass this object to the state
   * machine. The engine calls this on one of its lanes, or within the proposing call if the
   * proposal is refused at once. This method must return quickly.
   */
  void dropped(DropReason reason);
}
