// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.identity;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.spi.consensus.AbstainingConsensus;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.OnLane;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Records the peers because of which this member {@linkplain AbstainingConsensus abstains}. */
@OnLane("raft")
public final class Abstention {
  private final PeerIncarnations records;
  private final EventLog events;
  private final @Nullable Runnable listener;

  // The raft lane writes this after the file. Any thread reads it.
  private volatile List<Long> peers;

  /**
   * Continues the abstention of an earlier run.
   *
   * @param listener null if refusals are ignored, because no caller would end an abstention
   */
  public Abstention(PeerIncarnations records, EventLog events, @Nullable Runnable listener) {
    this.records = records;
    this.events = events;
    this.listener = listener;
    this.peers = records.refusers();
    peers.forEach(this::announce);
  }

  /** Ends the abstention of a member that takes over. */
  public static void override(PeerIncarnations records, EventLog events) {
    for (long peer : records.refusers()) {
      events.warn(
          "this member votes again, because it is forced. It lacks any writes that the peer has"
              + " accepted since it removed this member",
          remote(peer));
    }
    records.refusers(List.of());
  }

  @OnLane("any")
  public List<Long> peers() {
    return peers;
  }

  /** Called when {@code peer} has refused this member as removed. Blocks until that is durable. */
  public void begin(long peer) {
    if (listener != null && !peers.contains(peer)) {
      store(Stream.concat(peers.stream(), Stream.of(peer)).toList());
      announce(peer);
      listener.run();
    }
  }

  /** Called when the refusal by {@code peer} has turned out to be no takeover. */
  public void end(long peer) {
    if (peers.contains(peer)) {
      store(peers.stream().filter(other -> other != peer).toList());
      if (peers.isEmpty()) {
        events.info("this member votes again, because no peer has taken over", remote(peer));
      }
    }
  }

  private void store(List<Long> next) {
    records.refusers(next);
    records.save();
    peers = next;
  }

  private void announce(long peer) {
    events.warn(
        "a peer has removed this member, which does not vote until that peer has told it why",
        remote(peer),
        field(
            "remedy",
            "If this lasts, start that peer. If it is lost for good, start this member with"
                + " --force-new-cluster and --accept-data-loss"));
  }

  private static EventLog.Field remote(long peer) {
    return field("remote-peer-id", Long.toHexString(peer));
  }
}
