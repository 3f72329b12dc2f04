// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.snapshot;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.consensusraft.wire.SnapshotMessage;
import io.cairn.internal.LazyLane;
import io.cairn.spi.consensus.SnapshotSource;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.Bytes;
import java.util.Iterator;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends snapshots, at most {@link #SENDING_MAX} at a time. Each has at most {@link
 * #UNACKNOWLEDGED_MAX} parts in flight, and {@link TransferThrottle} limits their combined rate.
 * Throttling is lifted if the store grows about as fast as the snapshot is sent.
 *
 * <p>A transfer begins when the receiver reports the position to start from. Each acknowledgement
 * then allows further parts to be sent. Unacknowledged parts are sent again, and the transfer is
 * abandoned if the receiver stops responding. The leader is then notified and decides whether to
 * begin again.
 */
@OnLane("snapshot")
final class SnapshotSender {
  static final int SENDING_MAX = 2;
  static final int UNACKNOWLEDGED_MAX = 8;

  /**
   * The maximum number of unacknowledged bytes; with more in flight, the network's queues would
   * drop frames. Limiting the number of parts is not enough: records are never split, so a large
   * value makes a large part.
   */
  static final long UNACKNOWLEDGED_BYTES_MAX = 8 << 20;

  private static final long SECOND = 1_000_000_000;
  private static final long RETRY_NANOS = 2 * SECOND;
  private static final long TIMEOUT_NANOS = 20 * SECOND;

  /**
   * The timeout for a connected receiver to process one snapshot part. During that time the sender
   * may hold a view of the engine, and the engine cannot free space until the view is closed.
   * Without a timeout, a hung disk on the receiver could cause the leader's disk to fill up.
   */
  private static final long PART_NANOS_MAX = 600 * SECOND;

  private static final long PAUSE_NANOS = SECOND;

  private final SnapshotMessenger snapshotMessenger;
  private final Function<Bytes, SnapshotSource> sources;
  private final SnapshotOutcomes outcomes;
  private final Scheduler scheduler;
  private final LazyLane lane;
  private final TimeSource time;
  private final Rng rng;
  private final EventLog events;
  private final TransferThrottle transferThrottle;
  private final TransferMetrics.Direction metrics;

  private final TreeMap<Long, OutgoingTransfer> transfers = new TreeMap<>();

  /**
   * Creates an idle sender.
   *
   * @param bytesPerSecondMax the maximum send rate, or 0 for no limit
   */
  SnapshotSender(
      SnapshotMessenger snapshotMessenger,
      Function<Bytes, SnapshotSource> sources,
      SnapshotOutcomes outcomes,
      SnapshotTransfers.Surroundings surroundings,
      LazyLane lane,
      long bytesPerSecondMax) {
    this.snapshotMessenger = snapshotMessenger;
    this.sources = sources;
    this.outcomes = outcomes;
    this.scheduler = surroundings.scheduler();
    this.lane = lane;
    this.time = surroundings.time();
    this.rng = surroundings.rng();
    this.events = surroundings.events();
    this.metrics = surroundings.metrics().outgoing();
    this.transferThrottle = new TransferThrottle(bytesPerSecondMax, time.nanos());
  }

  /** Starts sending a snapshot to {@code member}. This member is the leader in {@code term}. */
  void begin(long member, long term) {
    OutgoingTransfer earlier = transfers.get(member);
    if (earlier != null && earlier.term == term) {
      return;
    }
    if (earlier != null) {
      end(earlier, "a newer transfer replaced it", 0);
    }
    if (transfers.size() >= SENDING_MAX) {
      failLater(member);
      return;
    }
    long transfer = rng.next();
    Bytes begin = snapshotMessenger.encode(member, new SnapshotMessage.Begin(transfer, term));
    transfers.put(member, new OutgoingTransfer(member, transfer, term, begin, time.nanos()));
    metrics.begun(member);
    events.info("sending a snapshot", field("to", Long.toHexString(member)), field("term", term));
    snapshotMessenger.send(member, begin);
  }

  void onReady(long from, SnapshotMessage.Ready ready) {
    OutgoingTransfer outgoingTransfer = find(from, ready.transfer());
    if (outgoingTransfer == null || outgoingTransfer.source != null) {
      return;
    }
    outgoingTransfer.lastNewsNanos = time.nanos();
    try {
      outgoingTransfer.source = sources.apply(ready.resumeFrom());
    } catch (RuntimeException e) {
      fail(outgoingTransfer, e);
      return;
    }
    pump(outgoingTransfer);
  }

  void onTaken(long from, SnapshotMessage.Taken taken) {
    OutgoingTransfer outgoingTransfer = find(from, taken.transfer());
    if (outgoingTransfer != null) {
      outgoingTransfer.taken(taken.next(), time.nanos());
      pump(outgoingTransfer);
    }
  }

  void onDone(long from, SnapshotMessage.Done done) {
    OutgoingTransfer outgoingTransfer = find(from, done.transfer());
    if (outgoingTransfer != null) {
      events.info(
          "sent a snapshot",
          field("to", Long.toHexString(from)),
          field("index", done.index()),
          field("parts", outgoingTransfer.nextSequence));
      forget(outgoingTransfer);
      metrics.succeeded(from, time.nanos() - outgoingTransfer.begunNanos);
      outcomes.sent(from, done.index());
    }
  }

  /**
   * Produces one snapshot part, and then yields to the lane's other tasks before producing the next
   * part.
   */
  private void pump(OutgoingTransfer outgoingTransfer) {
    if (outgoingTransfer.pumping
        || outgoingTransfer.ended
        || outgoingTransfer.source == null
        || outgoingTransfer.isFull()) {
      return;
    }
    outgoingTransfer.pumping = true;
    long wait = transferThrottle.waitNanos(time.nanos());
    if (wait > 0 && !outgoingTransfer.source.fallsBehind()) {
      scheduler.after(wait, lane.get(), () -> produce(outgoingTransfer));
    } else {
      lane.execute(() -> produce(outgoingTransfer));
    }
  }

  private void produce(OutgoingTransfer outgoingTransfer) {
    outgoingTransfer.pumping = false;
    SnapshotSource source = outgoingTransfer.source;
    if (source == null || transfers.get(outgoingTransfer.member) != outgoingTransfer) {
      return;
    }
    long begun = time.nanos();
    Bytes frame;
    try {
      Bytes part = source.next();
      long transfer = outgoingTransfer.transfer;
      long sequence = outgoingTransfer.nextSequence;
      outgoingTransfer.ended = part == null;
      SnapshotMessage message =
          part == null
              ? new SnapshotMessage.End(transfer, sequence, outcomes.describe(source.point()))
              : new SnapshotMessage.Part(transfer, sequence, part);
      frame = snapshotMessenger.encode(outgoingTransfer.member, message);
    } catch (RuntimeException e) {
      fail(outgoingTransfer, e);
      return;
    }
    long now = time.nanos();
    if (!source.fallsBehind()) {
      // Count only throttled transfers, so that an unthrottled transfer does not slow the others
      // down.
      transferThrottle.sent(frame.length(), begun);
    }
    outgoingTransfer.sent(frame, now);
    snapshotMessenger.send(outgoingTransfer.member, frame);
    pump(outgoingTransfer);
  }

  private void fail(OutgoingTransfer outgoingTransfer, RuntimeException cause) {
    events.warn(
        "cannot send a snapshot",
        field("to", Long.toHexString(outgoingTransfer.member)),
        field("error", String.valueOf(cause)));
    end(outgoingTransfer, "the sender failed", PAUSE_NANOS);
  }

  private @Nullable OutgoingTransfer find(long member, long transfer) {
    OutgoingTransfer outgoingTransfer = transfers.get(member);
    return outgoingTransfer != null && outgoingTransfer.transfer == transfer
        ? outgoingTransfer
        : null;
  }

  /** Aborts all outgoing transfers. */
  void endAll(String why) {
    for (OutgoingTransfer outgoingTransfer : transfers.values().toArray(new OutgoingTransfer[0])) {
      end(outgoingTransfer, why, 0);
    }
  }

  private void end(OutgoingTransfer outgoingTransfer, String why, long pauseNanos) {
    forget(outgoingTransfer);
    metrics.failed(outgoingTransfer.member);
    snapshotMessenger.send(
        outgoingTransfer.member, new SnapshotMessage.Cancelled(outgoingTransfer.transfer, why));
    if (pauseNanos > 0) {
      failLater(outgoingTransfer.member);
    } else {
      outcomes.sent(outgoingTransfer.member, 0);
    }
  }

  private void forget(OutgoingTransfer outgoingTransfer) {
    transfers.remove(outgoingTransfer.member);
    SnapshotSource source = outgoingTransfer.source;
    if (source != null) {
      source.close();
    }
  }

  /**
   * Reports a failure after a delay. The leader retries as soon as it learns of the failure, so the
   * delay spaces out the attempts.
   */
  private void failLater(long member) {
    scheduler.after(PAUSE_NANOS, lane.get(), () -> outcomes.sent(member, 0));
  }

  /** Called when the receiver has aborted a transfer. */
  void onCancelled(long from, SnapshotMessage.Cancelled cancelled) {
    OutgoingTransfer outgoingTransfer = find(from, cancelled.transfer());
    if (outgoingTransfer != null) {
      events.warn(
          "a snapshot was refused",
          field("by", Long.toHexString(from)),
          field("why", cancelled.why()));
      forget(outgoingTransfer);
      metrics.failed(from);
      failLater(from);
    }
  }

  /**
   * Sends unacknowledged parts again, and abandons receivers that do not respond.
   *
   * @return whether any transfer is still in progress and needs further timeout checks
   */
  boolean check(long now) {
    for (Iterator<OutgoingTransfer> i = transfers.values().iterator(); i.hasNext(); ) {
      OutgoingTransfer outgoingTransfer = i.next();
      boolean reachable = snapshotMessenger.isConnected(outgoingTransfer.member);
      long silentNanos = now - outgoingTransfer.lastNewsNanos;
      if (silentNanos > TIMEOUT_NANOS
          && !(reachable && mayBeWorking(outgoingTransfer, silentNanos))) {
        i.remove();
        end(outgoingTransfer, "the receiver did not respond", 0);
      } else if (now - Math.max(outgoingTransfer.lastNewsNanos, outgoingTransfer.lastSentNanos)
          > RETRY_NANOS) {
        outgoingTransfer.lastSentNanos = now;
        outgoingTransfer
            .again()
            .forEach(frame -> snapshotMessenger.send(outgoingTransfer.member, frame));
      }
    }
    return !transfers.isEmpty();
  }

  /**
   * Whether an unresponsive receiver may just be busy. The receiver has {@link #PART_NANOS_MAX} to
   * process a part, and unlimited time to verify and install the complete snapshot.
   */
  private static boolean mayBeWorking(OutgoingTransfer outgoingTransfer, long silentNanos) {
    return outgoingTransfer.ended
        || (outgoingTransfer.source != null && silentNanos <= PART_NANOS_MAX);
  }
}
