// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.identity;

import io.cairn.consensusraft.core.Effects;
import io.cairn.consensusraft.core.Entry;
import io.cairn.consensusraft.core.Message;
import io.cairn.consensusraft.core.RaftCore;
import io.cairn.consensusraft.core.TermHistory;
import io.cairn.consensusraft.wire.PeerMessage;
import io.cairn.spi.consensus.ForcibleConsensus.Position;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.ProcessExit;
import org.jspecify.annotations.Nullable;

/**
 * Stops a member whose log contradicts its leader's. Until a follower has accepted an entry, the
 * leader sends its {@link TermHistory} ahead of each message, so the follower stops before it
 * changes its log.
 */
@OnLane("raft")
public final class ForkGuard {
  private final RaftCore core;
  private final PeerIncarnations records;
  private final ProcessExit exit;
  private TermHistory history;

  // Written by the raft lane. Any thread reads it to describe this member.
  private volatile Position end;

  /** Creates the guard for a core whose log has the history in {@code records}. */
  public ForkGuard(RaftCore core, PeerIncarnations records, ProcessExit exit) {
    this.core = core;
    this.records = records;
    this.exit = exit;
    this.history = records.terms();
    this.end = new Position(history.lastTerm(), core.lastIndex());
  }

  /** Follows a change of the log. Call this method before the messages of that step are sent. */
  @SuppressWarnings("ReferenceEquality") // Most entries leave the same history.
  public void logged(Effects.Persist change) {
    TermHistory next = history;
    if (change.snapshot() != null) {
      next = TermHistory.after(change.snapshot().index(), change.snapshot().term());
    }
    if (change.truncateFrom() != 0) {
      next = next.before(change.truncateFrom());
    }
    for (Entry entry : change.entries()) {
      next = next.with(entry);
    }
    if (next != history) {
      history = next;
      records.terms(next);
    }
    end = new Position(history.lastTerm(), core.lastIndex());
  }

  @OnLane("any")
  public Position end() {
    return end;
  }

  /** Returns what has to be sent ahead of {@code message}, if anything. */
  public @Nullable PeerMessage preambleOf(Message message) {
    long to = message.header().to();
    return (message instanceof Message.AppendRequest || message instanceof Message.Heartbeat)
            && core.matchOf(to) == 0
        ? new PeerMessage.Terms(message.header().term(), history)
        : null;
  }

  /** Compares the logs. The loss is not reported as a lost log, because a rejoin would hide it. */
  public void check(long leader, PeerMessage.Terms sent) {
    long commit = core.role().commit();
    if (sent.term() >= core.role().term() && history.isContradictedBy(sent.history(), commit)) {
      throw exit.fail(
          "this member and its leader have different histories, because an older copy of a data"
              + " directory has taken part in an election. Each side may have acknowledged writes"
              + " that the other lacks, so this member stops and keeps its files. To keep the"
              + " leader's history, replace this member. To keep this one, stop all other members,"
              + " and start this one with --force-new-cluster",
          new IncarnationGuard.Refused(
              "the log of member %x contradicts the local one, which is committed up to entry %d"
                  .formatted(leader, commit)));
    }
  }
}
