// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

/**
 * The limits on the bytes of entries that the core holds, derived from the heap size.
 *
 * <p>A leader holds all pending proposals, plus a copy of the entries in flight to each follower.
 * With a small heap, slow connections to two followers could fill the heap.
 *
 * @param inflightBytes sent to one follower and not acknowledged
 * @param pendingBytes proposals that a leader has not passed to the state machine
 * @param backlogBytes entries whose content stays in memory until the member applies them; entries
 *     in flight from the leader are additional
 */
record MemoryBounds(int inflightBytes, int pendingBytes, long backlogBytes) {
  private static final int MIB = 1 << 20;

  /**
   * Returns the bounds for a member whose own proposals may take {@code waitingBytes}, which is a
   * sixteenth of its heap.
   */
  static MemoryBounds of(long waitingBytes) {
    long heapShare = waitingBytes * 16 / 6;
    int inflight = Math.clamp(heapShare / 4, 4 * MIB, 16 * MIB);
    int pending = Math.clamp(heapShare, 16 * MIB, 64 * MIB);
    return new MemoryBounds(inflight, pending, Math.max(16 * MIB, heapShare - inflight));
  }
}
