// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.inbox;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.consensusraft.identity.PeerIncarnations;
import io.cairn.consensusraft.wire.FrameCodec;
import io.cairn.consensusraft.wire.MalformedException;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.store.Bytes;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Receives messages from other members and queues them for the raft lane.
 *
 * <p><b>Bound.</b> For each member, the queue holds at most {@link #WAITING_BYTES_MAX} bytes plus
 * one frame. Further frames are dropped, as if the network had lost them. The limit exceeds the
 * amount of data that a leader can have in flight to one follower.
 */
@ThreadSafe
public final class PeerMessageReceiver implements PeerNetwork.Receiver, PeerNetwork.Gate {
  public static final long WAITING_BYTES_MAX = 32 << 20;

  // The memory overhead of a queued frame. Counting the overhead also limits the number of small
  // frames.
  private static final int FRAME_OVERHEAD = 512;

  private final long self;
  private final long incarnation;
  private final Inbox inbox;

  // This field is set once, when the member starts. Until then, all messages are dropped.
  private volatile @Nullable PeerIncarnations records;

  private final EventLog events;

  // Maps each member ID to the number of bytes queued from that member. The network's lanes
  // increment the counts, and the raft lane decrements them. The map is bounded, because the
  // network accepts connections only from members.
  private final ConcurrentHashMap<Long, AtomicLong> waitingBytes = new ConcurrentHashMap<>();

  public PeerMessageReceiver(long self, long incarnation, Inbox inbox, EventLog events) {
    this.self = self;
    this.incarnation = incarnation;
    this.inbox = inbox;
    this.events = events;
  }

  /** Starts accepting messages. {@code known} decides which members are admitted. */
  public void begin(PeerIncarnations known) {
    records = known;
  }

  /**
   * Decides whether to refuse a connection. Until the member has started, all connections are
   * accepted.
   */
  @Override
  public @Nullable String refuses(long member, long incarnation, long boot, Bytes evidence) {
    PeerIncarnations known = records;
    return known == null ? null : known.refuses(member, incarnation, boot, evidence);
  }

  /**
   * Called when a connection to a member has been established. {@code incarnation} and {@code boot}
   * identify the member's process.
   */
  public void met(long member, long incarnation, long boot) {
    PeerIncarnations known = records;
    if (known != null) {
      known.met(member, incarnation, boot);
    }
  }

  /** Whether a refusal by {@code member} counts. A refusal from another cluster is only logged. */
  boolean believes(long member, String reason) {
    PeerIncarnations known = records;
    if (known == null || !known.provesOtherCluster(reason, self, incarnation)) {
      return true;
    }
    events.error(
        "this member and a peer have data directories of different clusters that were created with"
            + " the same URLs and token, so they ignore each other. Stop the member that has the"
            + " wrong directory, and mount its own. If that is lost, remove the member, add it"
            + " again, and start it with an empty directory",
        field("remote-peer-id", Long.toHexString(member)));
    return false;
  }

  @Override
  public void received(long from, Bytes bytes) {
    PeerIncarnations known = records;
    if (known == null) {
      return;
    }
    AtomicLong waiting = waitingBytes.computeIfAbsent(from, _ -> new AtomicLong());
    if (waiting.get() > WAITING_BYTES_MAX) {
      return;
    }
    FrameCodec.Frame frame;
    try {
      frame = FrameCodec.decode(bytes);
    } catch (MalformedException e) {
      events.warn(
          "received a malformed frame",
          field("remote-peer-id", Long.toHexString(from)),
          field("error", String.valueOf(e.getMessage())));
      return;
    }
    if (frame.sender().id() != from || frame.to() != self || !known.admits(frame.sender())) {
      return; // The sender or receiver is wrong, or the sender's incarnation is not accepted.
    }
    long weight = (long) bytes.length() + FRAME_OVERHEAD;
    waiting.addAndGet(weight);
    inbox.report(new RaftRequests.Received(frame, weight));
  }

  /** Called when the raft lane has removed a frame from the queue. */
  @SuppressWarnings("NullAway") // Every sender of a frame has a counter.
  public void taken(RaftRequests.Received received) {
    waitingBytes.get(received.frame().sender().id()).addAndGet(-received.weight());
  }
}
