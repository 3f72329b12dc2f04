// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

/**
 * The memory limits for the entries that the Raft core holds. They are derived from the heap size.
 *
 * <p>A leader holds all pending proposals, plus a copy of the entries in flight to each follower.
 * Without these limits, the copies for two slow followers could fill a small heap.
 *
 * @param inflightBytes the limit on unacknowledged entries per follower
 * @param pendingBytes the limit on proposals that a leader has not passed to the state machine
 * @param backlogBytes the limit on payloads that wait in memory to be applied. Entries still in
 *     flight from the leader are not counted
 */
record MemoryBounds(int inflightBytes, int pendingBytes, long backlogBytes) {
  private static final int MIB = 1 << 20;

  /**
   * Derives the bounds from {@code waitingBytes}, the memory limit for the member's own proposals.
   * That limit is a sixteenth of the heap.
   */
  static MemoryBounds of(long waitingBytes) {
    long heapShare = waitingBytes * 16 / 6;
    int inflight = Math.clamp(heapShare / 4, 4 * MIB, 16 * MIB);
    int pending = Math.clamp(heapShare, 16 * MIB, 64 * MIB);
    return new MemoryBounds(inflight, pending, Math.max(16 * MIB, heapShare - inflight));
  }
}
