// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.consensusraft.core.Message;
import io.cairn.consensusraft.core.SnapshotPoint;
import io.cairn.consensusraft.identity.IncarnationGuard;
import io.cairn.consensusraft.identity.PeerIncarnations;
import io.cairn.consensusraft.inbox.Inbox;
import io.cairn.consensusraft.inbox.PeerMessageReceiver;
import io.cairn.consensusraft.inbox.RaftRequests;
import io.cairn.consensusraft.log.FetchLog;
import io.cairn.consensusraft.snapshot.ReceivedSnapshot;
import io.cairn.consensusraft.snapshot.SnapshotOutcomes;
import io.cairn.consensusraft.snapshot.SnapshotTransfers;
import io.cairn.consensusraft.wal.RecoveredLog;
import io.cairn.consensusraft.wire.PeerMessage;
import io.cairn.internal.InvariantViolation;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.consensus.SnapshotSink;
import io.cairn.spi.environment.ActsAs;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.network.PeerNetwork;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Fetches a snapshot from the leader for a member that has lost its state ({@link
 * Consensus#fetchSnapshot}). This class runs in place of {@link RaftLoop}, so the other members
 * treat this member as if it were down.
 *
 * <p>Without its state, the member does not know the other members. The other members connect to
 * it, and their heartbeats show which member is the leader.
 */
@OnLane("raft")
final class SnapshotFetch implements SnapshotOutcomes {

  /** The components that are needed to fetch a snapshot. */
  record Parts(
      Inbox inbox,
      PeerMessageReceiver peerMessageReceiver,
      PeerIncarnations records,
      FetchLog log,
      Lane lane,
      ProcessExit exit) {}

  private final ConsensusOptions options;
  private final Parts parts;
  private final SnapshotTransfers.Surroundings surroundings;
  private final SnapshotTransfers snapshots;
  private final CompletableFuture<Void> fetched = new CompletableFuture<>();

  private @Nullable Object[] emptied = Inbox.spare();
  private boolean stopped;
  private int ticksUntilRequest;

  /**
   * The header of the heartbeat with the highest term. Only heartbeats received since the last
   * periodic snapshot request are considered.
   */
  private Message.@Nullable Header leader;

  SnapshotFetch(
      ConsensusOptions options,
      Supplier<SnapshotSink> sinks,
      Parts parts,
      SnapshotTransfers.Surroundings surroundings) {
    this.options = options;
    this.parts = parts;
    this.surroundings = surroundings;
    this.snapshots =
        new SnapshotTransfers(
            new SnapshotTransfers.Member(options.memberId(), options.incarnation(), 0),
            _ -> {
              throw new InvariantViolation(
                  "a member that is fetching a snapshot must not be asked to send a" + " snapshot");
            },
            sinks,
            this,
            surroundings);
  }

  @OnLane("any")
  SnapshotTransfers snapshots() {
    return snapshots;
  }

  /** Starts to look for the leader. */
  @OnLane("any")
  CompletionStage<Void> begin() {
    parts.lane().execute(this::tick);
    return fetched;
  }

  private void tick() {
    @Nullable Object[] taken = parts.inbox().take(emptied);
    for (int i = 0; i < taken.length && taken[i] != null; i++) {
      take(taken[i]);
      taken[i] = null;
    }
    emptied = taken;
    if (stopped) {
      return;
    }
    parts.records().save();
    Message.Header heard = leader;
    if (--ticksUntilRequest <= 0 && heard != null && !fetched.isDone()) {
      ticksUntilRequest = options.electionMillis() / options.heartbeatMillis();
      leader = null;
      snapshots.request(heard.from());
    }
    var _ =
        surroundings
            .scheduler()
            .after(
                TimeUnit.MILLISECONDS.toNanos(options.heartbeatMillis()), parts.lane(), this::tick);
  }

  private void take(@Nullable Object item) {
    switch (item) {
      case RaftRequests.Received received -> {
        parts.peerMessageReceiver().taken(received);
        for (PeerMessage message : received.frame().messages()) {
          if (message instanceof PeerMessage.Raft(Message.Heartbeat heartbeat)) {
            heard(heartbeat);
          }
        }
      }
      case RaftRequests.Judged judged when judged.refusal() == PeerNetwork.Refusal.UNWELCOME ->
          disown("refused by member " + Long.toHexString(judged.member()));
      case RaftRequests.Arrived(ReceivedSnapshot snapshot) -> install(snapshot);
      case RaftRequests.Stop stop -> stop(stop);
      case null, default -> {} // Other events concern only a member that runs Raft.
    }
  }

  private void heard(Message.Heartbeat heartbeat) {
    Message.Header header = heartbeat.header();
    RecoveredLog log = parts.log().found();
    // Check whether the log has lost acknowledged entries, because installing a snapshot would hide
    // that loss. See IncarnationGuard.check.
    if (header.term() >= log.hardState().term()
        && heartbeat.commit() > log.lastIndex()
        && !fetched.isDone()) {
      disown(
          "member %x says that this member acknowledged entry %d, but the local log ends at %d"
              .formatted(header.from(), heartbeat.commit(), log.lastIndex()));
    }
    if (leader == null || header.term() >= leader.term()) {
      leader = header;
    }
  }

  private void disown(String why) {
    parts.records().disown(options.memberId(), options.incarnation());
    fetched.completeExceptionally(
        ConsensusException.logLost(
            IncarnationGuard.refused(options.memberId()), new IncarnationGuard.Refused(why)));
  }

  @ActsAs("apply")
  private void install(ReceivedSnapshot snapshot) {
    try {
      if (stopped || fetched.isDone() || !parts.log().adopt(snapshot.point(), snapshot.term())) {
        snapshots.ignored(snapshot, false);
        return;
      }
    } catch (IOException e) {
      throw parts
          .exit()
          .fail("cannot write the log; its content is unknown, so the member stops", e);
    }
    snapshot.sink().install();
    snapshots.installed(snapshot);
    fetched.complete(null);
  }

  private void stop(RaftRequests.Stop stop) {
    stopped = true;
    try {
      parts.log().close();
    } catch (IOException e) {
      surroundings.events().warn("cannot close the log", field("error", String.valueOf(e)));
    }
    snapshots.close(() -> stop.future().complete(null));
  }

  @Override
  @OnLane("snapshot")
  public void arrived(ReceivedSnapshot receivedSnapshot) {
    parts.inbox().report(new RaftRequests.Arrived(receivedSnapshot));
  }

  @Override
  public void sent(long member, long index) {
    throw new InvariantViolation("a member that is fetching a snapshot must not send a snapshot");
  }

  @Override
  public SnapshotPoint describe(AppliedPoint point) {
    throw new InvariantViolation("a member that is fetching a snapshot must not send a snapshot");
  }
}
