// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.consensus;

/** Why a proposal was dropped (C3, C4). */
public enum DropReason {
  /** Too many proposals, or too many bytes, are pending. */
  OVERLOADED,
  /** Another membership change is pending, or this one is not possible now. */
  CHANGE_REFUSED,
  /** Leadership is being transferred, or this member has been removed. */
  DROPPED,
  /** A different entry was committed at the proposal's log index. */
  REPLACED,
  /** No leader was found in time. */
  NO_LEADER,
  /** The engine has stopped. */
  STOPPED,
  /**
   * The proposal was not applied before the request timeout. It may still be applied, so its
   * outcome is unknown.
   */
  TIMED_OUT
}
