// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import io.cairn.consensusraft.core.Configuration;
import io.cairn.consensusraft.core.Effects.RoleKind;
import io.cairn.consensusraft.core.Effects.RoleView;
import io.cairn.consensusraft.core.RaftCore;
import io.cairn.consensusraft.wire.ChangeFormat;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusStatus;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.environment.OnLane;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The status of this member, readable by any thread. */
@OnLane("raft")
final class StatusPublisher {
  private final RaftCore core;

  /**
   * The index that must be applied before reads are served in this term, or NO_INDEX if it is not
   * known yet.
   */
  private long readableFrom = Consensus.NO_INDEX;

  /**
   * The commit index as of the last time that the cluster had more than one member. Another member
   * may already have sent clients the results of entries up to this index.
   */
  private long commitWithOtherVoters;

  /** The published configuration. It is kept in both the core's and the SPI's representation. */
  private Configuration published;

  private io.cairn.spi.consensus.Configuration publishedConfiguration;

  // Written by the raft lane, read by any thread. Readers do not need it to be consistent with
  // other fields.
  private volatile long readable = Consensus.NO_INDEX;
  private volatile ConsensusStatus status;

  // While this member leads, the index that each other member has acknowledged. The array is
  // immutable and has the form [id, index, id, index, ...]. Written by the raft lane, read by any
  // thread.
  private volatile long[] acknowledged = {};

  StatusPublisher(RaftCore core) {
    this.core = core;
    this.published = core.configuration();
    this.publishedConfiguration = ChangeFormat.fromCore(published);
    this.status =
        new ConsensusStatus(
            Leadership.NONE, core.role().commit(), core.applied(), publishedConfiguration);
  }

  /** See {@link Consensus#tryReadIndex}. */
  @OnLane("any")
  long readable() {
    return readable;
  }

  /** See {@link Consensus#status}. */
  @OnLane("any")
  ConsensusStatus status() {
    return status;
  }

  /** See {@link Consensus#acknowledgedIndex}. */
  @OnLane("any")
  long acknowledged(long member) {
    long[] known = acknowledged;
    for (int i = 0; i < known.length; i += 2) {
      if (known[i] == member) {
        return known[i + 1];
      }
    }
    return 0;
  }

  /**
   * Publishes the indexes that other members have acknowledged. This method normally runs once per
   * tick. A leader with learners also runs it after every step, because the check for promoting a
   * learner needs up-to-date indexes.
   */
  void updateAcknowledged() {
    boolean leads = core.role().kind() == RoleKind.LEADER;
    List<Configuration.Member> members = leads ? core.configuration().members() : List.of();
    long[] known = new long[members.size() * 2];
    for (int i = 0; i < members.size(); i++) {
      long id = members.get(i).id();
      known[2 * i] = id;
      known[2 * i + 1] = id == core.self() ? core.durableIndex() : core.matchOf(id);
    }
    acknowledged = known;
  }

  /**
   * Publishes the state of the Raft core after a step. Must be called before the step's messages
   * are sent.
   *
   * @return the leader, if it has changed
   */
  @Nullable Leadership update(RoleView role) {
    updateReadable(role);
    Leadership before = status.leadership();
    Leadership now = before;
    boolean leads = role.kind() == RoleKind.LEADER;
    if (before.term() != role.term()
        || before.leader() != role.leader()
        || before.self() != leads) {
      now = new Leadership(role.term(), role.leader(), leads);
    }
    if (!now.equals(before)
        || status.committedIndex() != role.commit()
        || status.appliedIndex() != core.applied()) {
      if (!core.configuration().equals(published)) {
        published = core.configuration();
        publishedConfiguration = ChangeFormat.fromCore(published);
      }
      status = new ConsensusStatus(now, role.commit(), core.applied(), publishedConfiguration);
    }
    if (leads && core.configuration().hasLearners()) {
      updateAcknowledged();
    }
    return now.equals(before) ? null : now;
  }

  /** Disables the fast path that serves reads without a read-index request. */
  void close() {
    readable = Consensus.NO_INDEX;
  }

  private void updateReadable(RoleView role) {
    boolean isSole = core.configuration().isSoleMember(core.self());
    if (!isSole) {
      commitWithOtherVoters = role.commit();
    }
    if (!role.ready()) {
      readableFrom = Consensus.NO_INDEX;
    } else if (readableFrom == Consensus.NO_INDEX) {
      readableFrom = role.commit();
    }
    if (!role.ready() || !core.configuration().isSoleVoter(core.self())) {
      readable = Consensus.NO_INDEX;
    } else if (core.applied() >= readableFrom) {
      // If this is the only member, a read can use the published state, because each result is
      // published before the response is sent. But a learner or a recently removed member may have
      // applied an entry before this member, and already sent the result to a client. Whenever that
      // is possible, the read must wait until the commit index has been applied.
      readable = isSole && core.applied() >= commitWithOtherVoters ? core.applied() : role.commit();
    }
  }
}
