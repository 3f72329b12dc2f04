// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.parts;

import io.cairn.conformancetests.consensus.ConsensusFixture;
import io.cairn.consensusraft.core.CoreObserver;
import io.cairn.consensusraft.log.LogCompactor;
import io.cairn.consensusraft.runtime.RaftConsensus;
import io.cairn.consensusraft.runtime.RaftPlugin;
import io.cairn.consensusraft.runtime.RaftSizes;
import io.cairn.consensusraft.wal.WalOptions;
import io.cairn.environment.GivenSettings;
import io.cairn.spi.consensus.AbstainingConsensus;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.consensus.ConsensusStatus;
import io.cairn.spi.consensus.ForcibleConsensus;
import io.cairn.spi.consensus.Proposal;
import io.cairn.spi.consensus.QuorumConsensus;
import io.cairn.spi.consensus.SnapshotSink;
import io.cairn.spi.consensus.StateMachine;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.plugin.PluginContext;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Cairn's Raft with randomly chosen size limits. It implements the optional interfaces {@code
 * KnownLog} and {@code CoreInside}.
 */
@ThreadSafe
final class SimulatedRaft
    implements QuorumConsensus, ForcibleConsensus, AbstainingConsensus, KnownLog, CoreInside {
  /** The number of log segments that are kept for followers. */
  private static final long SEGMENTS_FOR_OTHERS = 2;

  private static final long SEGMENTS_WHILE_SENDING = 8;

  /** The memory for unapplied entries, as a multiple of the size limit of an append message. */
  private static final long APPENDS_IN_MEMORY = 2;

  private final RaftConsensus raft;

  private SimulatedRaft(RaftConsensus raft) {
    this.raft = raft;
  }

  static ConsensusFixture fixture(Knobs knobs) {
    RaftSizes sizes =
        new RaftSizes(
            new WalOptions(RaftConsensus.DIRECTORY, knobs.segmentBytes(), 1),
            new LogCompactor.Kept(
                knobs.entriesForOthers(),
                SEGMENTS_FOR_OTHERS * knobs.segmentBytes(),
                SEGMENTS_WHILE_SENDING * knobs.segmentBytes(),
                knobs.windowBytes()),
            knobs.appendBytes(),
            knobs.inflight(),
            APPENDS_IN_MEMORY * knobs.appendBytes());
    return (options, surroundings) ->
        new SimulatedRaft(
            new RaftPlugin(sizes)
                .create(
                    PluginContext.of(
                        GivenSettings.NONE,
                        surroundings.disk(),
                        surroundings.scheduler(),
                        surroundings.time(),
                        surroundings.rng(),
                        surroundings.events(),
                        surroundings.exit(),
                        surroundings.network()),
                    options));
  }

  @Override
  public String logDirectory() {
    return RaftConsensus.DIRECTORY;
  }

  @Override
  public long truncatedIndex() {
    return raft.truncatedIndex();
  }

  @Override
  public void observe(CoreObserver observer) {
    raft.observe(observer);
  }

  @Override
  public StoredLog readLog(AppliedPoint applied) {
    return raft.readLog(applied);
  }

  @Override
  public void force(List<ConfigurationChange> changes) {
    raft.force(changes);
  }

  @Override
  public Position logEnd() {
    return raft.logEnd();
  }

  @Override
  public void whenAbstaining(Runnable listener) {
    raft.whenAbstaining(listener);
  }

  @Override
  public List<Long> abstainsFor() {
    return raft.abstainsFor();
  }

  @Override
  public CompletionStage<Void> abstain(long peer) {
    return raft.abstain(peer);
  }

  @Override
  public void resume(long peer) {
    raft.resume(peer);
  }

  @Override
  public void start(StateMachine machine) {
    raft.start(machine);
  }

  @Override
  public void whenLogIsLost(Predicate<ConsensusException> takesOver) {
    raft.whenLogIsLost(takesOver);
  }

  @Override
  public boolean fetchesSnapshots() {
    return raft.fetchesSnapshots();
  }

  @Override
  public CompletionStage<Void> fetchSnapshot(Supplier<SnapshotSink> sinks) {
    return raft.fetchSnapshot(sinks);
  }

  @Override
  public void propose(Proposal proposal) {
    raft.propose(proposal);
  }

  @Override
  public void proposeChange(ConfigurationChange change, Proposal proposal) {
    raft.proposeChange(change, proposal);
  }

  @Override
  public CompletionStage<Long> readIndex() {
    return raft.readIndex();
  }

  @Override
  public long tryReadIndex() {
    return raft.tryReadIndex();
  }

  @Override
  public CompletionStage<Void> transferLeadership(long member) {
    return raft.transferLeadership(member);
  }

  @Override
  public void distrustLeader(long term) {
    raft.distrustLeader(term);
  }

  @Override
  public long vouchedTerm() {
    return raft.vouchedTerm();
  }

  @Override
  public ConsensusStatus status() {
    return raft.status();
  }

  @Override
  public long acknowledgedIndex(long member) {
    return raft.acknowledgedIndex(member);
  }

  @Override
  public void stop() {
    raft.stop();
  }
}
