// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.snapshot;

import io.cairn.consensusraft.wire.SnapshotCodec;
import io.cairn.spi.consensus.SnapshotSink;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;

/** An incoming snapshot. */
@OnLane("snapshot")
final class IncomingTransfer {
  final long from;
  final long incarnation;
  final long transfer;
  final long term;
  final long begunNanos;
  final SnapshotSink sink;

  /** The position that the sender was asked to resume from. */
  final Bytes resumeFrom;

  /** The sequence number of the next expected snapshot part. */
  long next;

  /** Whether the snapshot is complete and has been passed to the raft lane. */
  boolean handedOver;

  long lastNewsNanos;

  IncomingTransfer(
      SnapshotCodec.Frame begin, long term, SnapshotSink sink, Bytes resumeFrom, long now) {
    this.from = begin.from();
    this.incarnation = begin.incarnation();
    this.transfer = begin.message().transfer();
    this.term = term;
    this.begunNanos = now;
    this.sink = sink;
    this.resumeFrom = resumeFrom;
    this.lastNewsNanos = now;
  }
}
