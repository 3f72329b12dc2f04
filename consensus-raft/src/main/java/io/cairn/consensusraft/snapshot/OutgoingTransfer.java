// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.snapshot;

import io.cairn.internal.Scale;
import io.cairn.spi.consensus.SnapshotSource;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An outgoing snapshot. */
@OnLane("snapshot")
final class OutgoingTransfer {
  private record Unacknowledged(long sequence, Bytes frame) {}

  final long member;
  final long transfer;
  final long term;
  final long begunNanos;

  /**
   * The source of the snapshot parts. It is set once the receiver has reported its start position.
   */
  @Nullable SnapshotSource source;

  /**
   * The snapshot parts that were sent but not yet acknowledged. The end message counts as the last
   * part.
   */
  private final Deque<Unacknowledged> unacknowledged = new ArrayDeque<>();

  private long unacknowledgedBytes;

  /**
   * The last frame that was sent. A timeout normally resends the unacknowledged parts. If there are
   * none, this frame is resent instead.
   */
  private Bytes last;

  long nextSequence;
  boolean ended;

  /** Whether the next snapshot part is being produced. */
  boolean pumping;

  /** The time of the latest acknowledgement. Until there is one, this is the start time. */
  long lastNewsNanos;

  long lastSentNanos;

  OutgoingTransfer(long member, long transfer, long term, Bytes begin, long now) {
    this.member = member;
    this.transfer = transfer;
    this.term = term;
    this.begunNanos = now;
    this.last = begin;
    this.lastNewsNanos = now;
    this.lastSentNanos = now;
  }

  /**
   * Assigns the next sequence number to an outgoing frame, and keeps the frame until it is
   * acknowledged.
   */
  void sent(Bytes frame, long now) {
    unacknowledged.addLast(new Unacknowledged(nextSequence++, frame));
    unacknowledgedBytes += frame.length();
    last = frame;
    lastSentNanos = now;
  }

  /** Called when the receiver has acknowledged everything before {@code next}. */
  void taken(long next, long now) {
    lastNewsNanos = now;
    while (!unacknowledged.isEmpty() && unacknowledged.getFirst().sequence < next) {
      unacknowledgedBytes -= unacknowledged.removeFirst().frame.length();
    }
  }

  /** Whether the send window is full, so that the next part must wait for an acknowledgement. */
  boolean isFull() {
    return unacknowledged.size() >= SnapshotSender.UNACKNOWLEDGED_MAX
        || unacknowledgedBytes >= Scale.bytes(SnapshotSender.UNACKNOWLEDGED_BYTES_MAX);
  }

  /** The frames to send again after a timeout. */
  Iterable<Bytes> again() {
    return unacknowledged.isEmpty()
        ? List.of(last)
        : unacknowledged.stream().map(Unacknowledged::frame).toList();
  }
}
