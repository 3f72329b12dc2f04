// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.snapshot;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.consensusraft.wire.SnapshotCodec.Frame;
import io.cairn.consensusraft.wire.SnapshotMessage;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.SnapshotSink;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.Bytes;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Receives snapshots, one at a time. If the leader of a later term starts a transfer, the transfer
 * in progress is abandoned. Once a snapshot is complete, it is passed to the raft lane and the
 * transfer cannot be aborted.
 */
@OnLane("snapshot")
final class SnapshotReceiver {
  private static final long IDLE_NANOS = 60_000_000_000L;

  private final SnapshotMessenger snapshotMessenger;
  private final Supplier<SnapshotSink> sinks;
  private final SnapshotOutcomes outcomes;
  private final TimeSource time;
  private final EventLog events;
  private final TransferMetrics.Direction metrics;

  private @Nullable IncomingTransfer incomingTransfer;

  SnapshotReceiver(
      SnapshotMessenger snapshotMessenger,
      Supplier<SnapshotSink> sinks,
      SnapshotOutcomes outcomes,
      SnapshotTransfers.Surroundings surroundings) {
    this.snapshotMessenger = snapshotMessenger;
    this.sinks = sinks;
    this.outcomes = outcomes;
    this.time = surroundings.time();
    this.events = surroundings.events();
    this.metrics = surroundings.metrics().incoming();
  }

  void onBegin(Frame frame, SnapshotMessage.Begin begin) {
    IncomingTransfer current = incomingTransfer;
    if (current != null && current.transfer == begin.transfer()) {
      // The sender has resent the Begin message, because the acknowledgement was lost or is still
      // in flight.
      snapshotMessenger.send(
          frame.from(), new SnapshotMessage.Ready(begin.transfer(), current.resumeFrom));
      return;
    }
    if (current != null && (current.handedOver || begin.term() < current.term)) {
      snapshotMessenger.send(
          frame.from(),
          new SnapshotMessage.Cancelled(begin.transfer(), "another snapshot is being received"));
      return;
    }
    end("a newer transfer replaced it");
    metrics.begun(frame.from());
    SnapshotSink sink;
    Bytes resumeFrom;
    try {
      sink = sinks.get();
      resumeFrom = sink.resumeFrom();
    } catch (RuntimeException e) {
      metrics.failed(frame.from());
      refuse(frame.from(), begin.transfer(), e);
      return;
    }
    incomingTransfer = new IncomingTransfer(frame, begin.term(), sink, resumeFrom, time.nanos());
    events.info("receiving a snapshot", field("from", Long.toHexString(frame.from())));
    snapshotMessenger.send(frame.from(), new SnapshotMessage.Ready(begin.transfer(), resumeFrom));
  }

  void onPart(Frame frame, SnapshotMessage.Part part) {
    IncomingTransfer current = expect(frame);
    if (current == null) {
      return;
    }
    if (part.sequence() == current.next) {
      try {
        current.sink.accept(part.content());
      } catch (RuntimeException e) {
        end("the receiver failed: " + e.getMessage());
        refuse(frame.from(), part.transfer(), e);
        return;
      }
      current.next++;
    }
    current.lastNewsNanos = time.nanos();
    snapshotMessenger.send(current.from, new SnapshotMessage.Taken(current.transfer, current.next));
  }

  void onEnd(Frame frame, SnapshotMessage.End end) {
    IncomingTransfer current = expect(frame);
    if (current == null || end.sequence() > current.next) {
      return;
    }
    current.lastNewsNanos = time.nanos();
    snapshotMessenger.send(
        current.from, new SnapshotMessage.Taken(current.transfer, end.sequence() + 1));
    if (current.handedOver) {
      return;
    }
    try {
      AppliedPoint point = current.sink.complete();
      if (point.index() != end.point().index() || point.term() != end.point().term()) {
        throw new IllegalStateException(
            "the snapshot is at index " + point.index() + " instead of " + end.point().index());
      }
    } catch (RuntimeException e) {
      end("the receiver failed");
      refuse(frame.from(), end.transfer(), e);
      return;
    }
    current.handedOver = true;
    metrics.succeeded(current.from, time.nanos() - current.begunNanos);
    outcomes.arrived(
        new ReceivedSnapshot(
            current.transfer,
            current.from,
            current.incarnation,
            current.term,
            end.point(),
            current.sink));
  }

  /**
   * Called when the raft lane has accepted or rejected the received snapshot.
   *
   * @param reached whether this member's state is at least as new as the snapshot
   */
  void finish(ReceivedSnapshot receivedSnapshot, boolean reached) {
    IncomingTransfer current = incomingTransfer;
    if (current != null && current.transfer == receivedSnapshot.transfer()) {
      incomingTransfer = null;
    }
    events.info(
        reached ? "received a snapshot" : "ignored a snapshot of an earlier leader",
        field("from", Long.toHexString(receivedSnapshot.from())),
        field("index", receivedSnapshot.point().index()));
    snapshotMessenger.send(
        receivedSnapshot.from(),
        reached
            ? new SnapshotMessage.Done(
                receivedSnapshot.transfer(), receivedSnapshot.point().index())
            : new SnapshotMessage.Cancelled(
                receivedSnapshot.transfer(), "the snapshot was not installed"));
  }

  private @Nullable IncomingTransfer expect(Frame frame) {
    IncomingTransfer current = incomingTransfer;
    long transfer = frame.message().transfer();
    if (current != null && current.transfer == transfer) {
      return current;
    }
    snapshotMessenger.send(
        frame.from(),
        new SnapshotMessage.Cancelled(transfer, "the receiver does not know this transfer"));
    return null;
  }

  private void refuse(long from, long transfer, RuntimeException cause) {
    events.warn(
        "cannot receive a snapshot",
        field("from", Long.toHexString(from)),
        field("error", String.valueOf(cause)));
    snapshotMessenger.send(
        from, new SnapshotMessage.Cancelled(transfer, "the receiver failed: " + cause));
  }

  /** Aborts the transfer, if there is one that can still be aborted. */
  void end(String why) {
    IncomingTransfer current = incomingTransfer;
    if (current != null && !current.handedOver) {
      incomingTransfer = null;
      metrics.failed(current.from);
      current.sink.close();
      events.info("gave up receiving a snapshot", field("why", why));
    }
  }

  /** Called when the sender has aborted a transfer. */
  void onCancelled(long from, SnapshotMessage.Cancelled cancelled) {
    IncomingTransfer current = incomingTransfer;
    if (current != null && current.from == from && current.transfer == cancelled.transfer()) {
      end(cancelled.why());
    }
  }

  /**
   * Aborts the transfer if the sender has timed out.
   *
   * @return whether a transfer is still in progress and needs further timeout checks
   */
  boolean check(long now) {
    IncomingTransfer current = incomingTransfer;
    if (current != null && now - current.lastNewsNanos > IDLE_NANOS) {
      end("no data arrived for a minute");
    }
    return incomingTransfer != null;
  }
}
