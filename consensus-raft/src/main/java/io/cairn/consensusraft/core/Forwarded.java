// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.core;

/**
 * Identifies a forwarded proposal by member, restart count and sequence number. This record serves
 * as the origin of the resulting log entry. It is the only kind of origin that is sent to other
 * members with the entry. The proposer can therefore recognize its entry even after a change of
 * leader. The origin is not stored in the log.
 *
 * @param member the proposer
 * @param boot the restart count of its process
 * @param sequence the proposal's number, unique until the process restarts
 */
public record Forwarded(long member, long boot, long sequence) {
  /**
   * Marks an entry that is known not to have been forwarded. A null origin gives no such guarantee:
   * the log does not store origins, so even a forwarded entry has a null origin after a restart.
   */
  public static final Forwarded NOT_FORWARDED = new Forwarded(0, 0, 0);
}
