// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.core;

/**
 * Identifies a forwarded proposal by member, restart count and sequence number. Unlike other
 * origins, this origin is sent with the entry, so the proposer can recognize its entry even after a
 * change of leader. The origin is not stored in the log.
 *
 * @param member the proposer
 * @param boot the restart count of its process
 * @param sequence the proposal's number, unique until the process restarts
 */
public record Forwarded(long member, long boot, long sequence) {
  /**
   * The origin of an entry that was certainly not forwarded. In contrast, an entry with a null
   * origin may have been forwarded, because the log does not store origins across a restart.
   */
  public static final Forwarded NOT_FORWARDED = new Forwarded(0, 0, 0);
}
