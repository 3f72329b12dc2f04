// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.snapshot;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.consensusraft.wire.MalformedException;
import io.cairn.consensusraft.wire.SnapshotCodec;
import io.cairn.consensusraft.wire.SnapshotCodec.Frame;
import io.cairn.consensusraft.wire.SnapshotMessage;
import io.cairn.internal.LazyLane;
import io.cairn.spi.consensus.SnapshotSink;
import io.cairn.spi.consensus.SnapshotSource;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.store.Bytes;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Sends and receives snapshots (C13). Public methods may be called from any thread and return at
 * once; the work happens on one lane.
 *
 * <p>{@link SnapshotSender} sends and {@link SnapshotReceiver} receives. This class passes messages
 * to them on their lane, and checks for timeouts while any transfer is in progress.
 *
 * <p><b>Bounds.</b> At any time, a member receives at most one snapshot and sends at most {@link
 * SnapshotSender#SENDING_MAX}. Each transfer has at most {@link SnapshotSender#UNACKNOWLEDGED_MAX}
 * parts in flight. The network's queues are large enough for all these parts.
 */
@ThreadSafe
public final class SnapshotTransfers {
  private static final long CHECK_NANOS = 500_000_000;
  private static final long WAITING_BYTES_MAX = 32 << 20;

  private final Member self;
  private final Scheduler scheduler;
  private final LazyLane lane;
  private final TimeSource time;
  private final EventLog events;
  private final SnapshotOutcomes outcomes;
  private final SnapshotMessenger snapshotMessenger;

  // The fields below are accessed only on the transfer lane.
  private final SnapshotSender sender;
  private final SnapshotReceiver receiver;
  private boolean checking;
  private boolean closed;

  // Bytes received and not yet processed. Incremented by the network's lanes, decremented by the
  // transfer lane.
  private final AtomicLong waitingBytes = new AtomicLong();

  /**
   * The identity and the rate limit of the local member.
   *
   * @param bytesPerSecondMax the maximum rate of outgoing snapshots, 0 for no limit
   */
  public record Member(long id, long incarnation, long bytesPerSecondMax) {}

  /** The clock, the lanes, the event log and the counters. */
  public record Surroundings(
      PeerNetwork network,
      Scheduler scheduler,
      TimeSource time,
      Rng rng,
      EventLog events,
      TransferMetrics metrics) {}

  /** Creates an instance with no transfers in progress. */
  public SnapshotTransfers(
      Member self,
      Function<Bytes, SnapshotSource> sources,
      Supplier<SnapshotSink> sinks,
      SnapshotOutcomes outcomes,
      Surroundings surroundings) {
    this.self = self;
    this.scheduler = surroundings.scheduler;
    this.lane = new LazyLane(scheduler, "snapshot");
    this.time = surroundings.time;
    this.events = surroundings.events;
    this.outcomes = outcomes;
    this.snapshotMessenger = new SnapshotMessenger(self.id, self.incarnation, surroundings.network);
    this.sender =
        new SnapshotSender(
            snapshotMessenger, sources, outcomes, surroundings, lane, self.bytesPerSecondMax);
    this.receiver = new SnapshotReceiver(snapshotMessenger, sinks, outcomes, surroundings);
  }

  /** Sends a snapshot to {@code member}. This member is the leader in {@code term}. */
  public void send(long member, long term) {
    lane.execute(() -> {
      if (!closed) {
        sender.begin(member, term);
        keepChecking();
      }
    });
  }

  /**
   * Asks {@code leader} for a snapshot. The leader ignores the request if it is already sending a
   * snapshot to this member.
   */
  public void request(long leader) {
    snapshotMessenger.send(leader, new SnapshotMessage.Wanted(0));
  }

  /** Aborts outgoing transfers, because this member is no longer the leader. */
  public void stopSending() {
    if (!lane.isCreated()) {
      return;
    }
    lane.execute(() -> sender.endAll("the sender is no longer the leader"));
  }

  /** Called when a received snapshot has been installed. */
  public void installed(ReceivedSnapshot receivedSnapshot) {
    lane.execute(() -> receiver.finish(receivedSnapshot, true));
  }

  /**
   * Called when a received snapshot is not needed.
   *
   * @param reached whether this member has already caught up to the snapshot's position by other
   *     means
   */
  public void ignored(ReceivedSnapshot receivedSnapshot, boolean reached) {
    lane.execute(() -> {
      receivedSnapshot.sink().close();
      receiver.finish(receivedSnapshot, reached);
    });
  }

  /** Called when a message has arrived. */
  public void received(long from, Bytes bytes) {
    if (waitingBytes.get() > WAITING_BYTES_MAX) {
      return;
    }
    waitingBytes.addAndGet(bytes.length());
    lane.execute(() -> {
      waitingBytes.addAndGet(-bytes.length());
      take(from, bytes);
    });
  }

  /**
   * Aborts all transfers. The callback {@code then} runs on the lane, after the last call to the
   * state machine.
   */
  public void close(Runnable then) {
    if (!lane.isCreated()) {
      then.run();
      return;
    }
    lane.execute(() -> {
      if (!closed) {
        sender.endAll("the sender is stopping");
        receiver.end("the receiver is stopping");
        closed = true;
      }
      then.run();
    });
  }

  private void take(long from, Bytes bytes) {
    if (closed) {
      return;
    }
    Frame frame;
    try {
      frame = SnapshotCodec.decode(bytes);
    } catch (MalformedException e) {
      // Treat the message as lost. The sender will resend it.
      events.warn(
          "received a malformed part of a snapshot",
          field("remote-peer-id", Long.toHexString(from)),
          field("error", String.valueOf(e.getMessage())));
      return;
    }
    if (frame.from() != from || frame.to() != self.id) {
      return;
    }
    switch (frame.message()) {
      case SnapshotMessage.Wanted _ -> outcomes.wanted(from);
      case SnapshotMessage.Noted _ -> {}
      case SnapshotMessage.Begin begin -> {
        receiver.onBegin(frame, begin);
        keepChecking();
      }
      case SnapshotMessage.Part part -> receiver.onPart(frame, part);
      case SnapshotMessage.End end -> receiver.onEnd(frame, end);
      case SnapshotMessage.Ready ready -> sender.onReady(from, ready);
      case SnapshotMessage.Taken taken -> sender.onTaken(from, taken);
      case SnapshotMessage.Done done -> sender.onDone(from, done);
      case SnapshotMessage.Cancelled cancelled -> {
        sender.onCancelled(from, cancelled);
        receiver.onCancelled(from, cancelled);
      }
    }
  }

  /** Schedules periodic timeout checks for as long as any transfer is in progress. */
  private void keepChecking() {
    if (!checking) {
      checking = true;
      scheduler.after(CHECK_NANOS, lane.get(), this::check);
    }
  }

  private void check() {
    checking = false;
    if (closed) {
      return;
    }
    long now = time.nanos();
    boolean sends = sender.check(now);
    boolean receives = receiver.check(now);
    if (sends || receives) {
      keepChecking();
    }
  }
}
