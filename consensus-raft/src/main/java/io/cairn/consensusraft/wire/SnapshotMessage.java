// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.wire;

import io.cairn.consensusraft.core.SnapshotPoint;
import io.cairn.spi.store.Bytes;

/**
 * A message on the snapshot channel. Every transfer has a random ID that its sender chooses. Within
 * a transfer, the begin, part and end messages are numbered from 0.
 */
public sealed interface SnapshotMessage {
  /** The ID of the transfer that this message belongs to. */
  long transfer();

  /** A member that has lost its state asks the leader for a snapshot. */
  record Wanted(long transfer) implements SnapshotMessage {}

  /** A leader of R9 acknowledges {@link Wanted} with this. No member waits for it. */
  record Noted(long transfer) implements SnapshotMessage {}

  /** The leader of {@code term} wants to send a snapshot. */
  record Begin(long transfer, long term) implements SnapshotMessage {}

  /**
   * The receiver is ready, and can resume at {@code resumeFrom}, where an earlier transfer stopped.
   */
  record Ready(long transfer, Bytes resumeFrom) implements SnapshotMessage {}

  /** A part of the snapshot. */
  record Part(long transfer, long sequence, Bytes content) implements SnapshotMessage {}

  /**
   * Acknowledges that all snapshot parts with a sequence number below {@code next} have been
   * stored.
   */
  record Taken(long transfer, long next) implements SnapshotMessage {}

  /**
   * Reports that all snapshot parts have been sent. {@code point} is the log position of the
   * snapshot.
   */
  record End(long transfer, long sequence, SnapshotPoint point) implements SnapshotMessage {}

  /** Reports that the receiver has installed the snapshot or already has a newer state. */
  record Done(long transfer, long index) implements SnapshotMessage {}

  /** Reports that the sender or the receiver has aborted the transfer. */
  record Cancelled(long transfer, String why) implements SnapshotMessage {}
}
