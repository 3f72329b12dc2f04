// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import io.cairn.kernel.command.Command;
import io.cairn.kernel.command.CommandCodec;
import io.cairn.simulator.check.RaftDecisions;
import io.cairn.simulator.parts.CoreInside;
import io.cairn.spi.consensus.AbstainingConsensus;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.CommittedEntry;
import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.consensus.ConsensusStatus;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.consensus.Proposal;
import io.cairn.spi.consensus.QuorumConsensus;
import io.cairn.spi.consensus.SharedLogConsensus;
import io.cairn.spi.consensus.SnapshotSink;
import io.cairn.spi.consensus.SnapshotSource;
import io.cairn.spi.consensus.StateMachine;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Puts an observer between a consensus engine and the state machine. */
@ThreadSafe
sealed class ObservedConsensus implements Consensus {
  private final Consensus consensus;
  private final SimulatedMember member;
  private final ClusterInvariants invariants;
  private final CoverageCounters coverageCounters;
  private final SimulatedCluster cluster;

  // The terms in which this process was told that it is the leader.
  private final Set<Long> ledTerms = new TreeSet<>();
  private long leadsIn;
  private long appliedTerm;

  private ObservedConsensus(Consensus consensus, SimulatedMember member, SimulatedCluster cluster) {
    this.consensus = consensus;
    this.member = member;
    this.cluster = cluster;
    this.invariants = cluster.invariants();
    this.coverageCounters = cluster.reached();
  }

  /** Returns an observer that has the engine's abilities. */
  static ObservedConsensus of(Consensus engine, SimulatedMember member, SimulatedCluster cluster) {
    return switch (engine) {
      case SharedLogConsensus shared -> new OnSharedLog(shared, member, cluster);
      case QuorumConsensus quorum when engine instanceof AbstainingConsensus able ->
          new Abstaining(quorum, able, member, cluster);
      case QuorumConsensus quorum -> new InQuorum(quorum, member, cluster);
      default -> new ObservedConsensus(engine, member, cluster);
    };
  }

  @Override
  public void start(StateMachine machine) {
    consensus.start(new ObservedMachine(machine));
  }

  @Override
  public void propose(Proposal proposal) {
    if (member.callingOperation() != 0) {
      // Only Raft binds a proposal that is on its way to a term.
      invariants.proposed(
          member.callingOperation(),
          proposal.payload(),
          () -> consensus instanceof CoreInside ? status().leadership().term() : Long.MAX_VALUE);
    } else if (CommandCodec.decode(proposal.payload()).command()
            instanceof Command.LeaseRevoke revoke
        && revoke.decidedInTerm() != 0) {
      checkExpiry(revoke);
    }
    consensus.propose(proposal);
  }

  /** D8: only a leader that has applied an entry from its own term may expire a lease. */
  private void checkExpiry(Command.LeaseRevoke revoke) {
    long term = revoke.decidedInTerm();
    // A fail point can delay the proposal until the member has lost leadership. So if fail points
    // are enabled, accept any term in which this process was the leader.
    boolean led = cluster.knobs().probePerMille() > 0 ? ledTerms.contains(term) : leadsIn == term;
    if (!led || appliedTerm < term) {
      cluster.found(
          new InvariantFailure(
              "D8",
              "%s proposes %s; it leads term %d and has applied an entry of term %d"
                  .formatted(member, revoke, leadsIn, appliedTerm)));
    }
  }

  @Override
  public void proposeChange(ConfigurationChange change, Proposal proposal) {
    consensus.proposeChange(change, proposal);
  }

  @Override
  public CompletionStage<Long> readIndex() {
    LongConsumer check = readStarts();
    // Return a separate future, so that the read index is checked before the caller can respond to
    // a client.
    CompletableFuture<Long> checked = new CompletableFuture<>();
    consensus
        .readIndex()
        .whenComplete((index, failure) -> {
          if (failure != null) {
            checked.completeExceptionally(failure);
          } else {
            check.accept(index);
            checked.complete(index);
          }
        });
    return checked;
  }

  @Override
  public long tryReadIndex() {
    long index = consensus.tryReadIndex();
    if (index != NO_INDEX) {
      readStarts().accept(index);
    }
    return index;
  }

  /** Records that a read starts now, and returns the callback that receives its read index. */
  private LongConsumer readStarts() {
    RaftDecisions.ReadStart start = cluster.raftDecisions().readStarts();
    long askedAt = cluster.kernelDecisions().now();
    long lessorIn = appliedTerm >= leadsIn ? leadsIn : 0;
    return index -> {
      cluster.raftDecisions().readAnswered(member.id(), start, index);
      Leadership now = consensus.status().leadership();
      cluster.kernelDecisions().confirmed(member, askedAt, now.self() && now.term() == lessorIn);
    };
  }

  @Override
  public CompletionStage<Void> transferLeadership(long to) {
    return consensus.transferLeadership(to);
  }

  @Override
  public ConsensusStatus status() {
    return consensus.status();
  }

  @Override
  public long acknowledgedIndex(long other) {
    return consensus.acknowledgedIndex(other);
  }

  @Override
  public long vouchedTerm() {
    long term = consensus.vouchedTerm();
    boolean isLessor = status().leadership().self() && leadsIn == term && appliedTerm >= term;
    cluster.kernelDecisions().vouched(member, term, isLessor);
    return term;
  }

  @Override
  public long truncatedIndex() {
    return consensus.truncatedIndex();
  }

  @Override
  public boolean fetchesSnapshots() {
    return consensus.fetchesSnapshots();
  }

  @Override
  public CompletionStage<Void> fetchSnapshot(Supplier<SnapshotSink> sinks) {
    return consensus.fetchSnapshot(sinks);
  }

  @Override
  public void stop() {
    consensus.stop();
  }

  private static sealed class InQuorum extends ObservedConsensus implements QuorumConsensus {
    private final QuorumConsensus quorum;

    InQuorum(QuorumConsensus quorum, SimulatedMember member, SimulatedCluster cluster) {
      super(quorum, member, cluster);
      this.quorum = quorum;
    }

    @Override
    public void distrustLeader(long term) {
      super.cluster.consentCheck().distrusts(super.member.id(), term);
      quorum.distrustLeader(term);
    }

    @Override
    public void whenLogIsLost(Predicate<ConsensusException> takesOver) {
      quorum.whenLogIsLost(takesOver);
    }
  }

  private static final class Abstaining extends InQuorum implements AbstainingConsensus {
    private final AbstainingConsensus able;

    Abstaining(
        QuorumConsensus quorum,
        AbstainingConsensus able,
        SimulatedMember member,
        SimulatedCluster cluster) {
      super(quorum, member, cluster);
      this.able = able;
    }

    @Override
    public void whenAbstaining(Runnable listener) {
      able.whenAbstaining(listener);
    }

    @Override
    public List<Long> abstainsFor() {
      return able.abstainsFor();
    }

    @Override
    public CompletionStage<Void> abstain(long peer) {
      return able.abstain(peer);
    }

    @Override
    public void resume(long peer) {
      able.resume(peer);
    }
  }

  private static final class OnSharedLog extends ObservedConsensus implements SharedLogConsensus {
    private final SharedLogConsensus shared;

    OnSharedLog(SharedLogConsensus shared, SimulatedMember member, SimulatedCluster cluster) {
      super(shared, member, cluster);
      this.shared = shared;
    }

    @Override
    public long silentNanos(long other) {
      return shared.silentNanos(other);
    }

    @Override
    public long branch() {
      return shared.branch();
    }

    @Override
    public CompletionStage<Void> distrustSnapshot() {
      return shared.distrustSnapshot();
    }
  }

  private final class ObservedMachine implements StateMachine {
    private final StateMachine machine;
    private Configuration configuration = Configuration.EMPTY;

    ObservedMachine(StateMachine machine) {
      this.machine = machine;
    }

    @Override
    public AppliedPoint appliedPoint() {
      AppliedPoint point = machine.appliedPoint();
      appliedTerm = point.term();
      member.appliedThrough(point.index());
      configuration = point.configuration();
      return point;
    }

    @Override
    public void apply(List<CommittedEntry> entries) {
      for (CommittedEntry entry : entries) {
        invariants.applies(member, entry, false);
        member.appliedThrough(entry.index());
        appliedTerm = entry.term();
      }
      machine.apply(entries);
      invariants.shows(member, member.kernel().published().state());
    }

    @Override
    public void committed(long index, Bytes payload) {
      machine.committed(index, payload);
    }

    @Override
    public boolean applyChange(CommittedEntry entry, ConfigurationChange change) {
      invariants.applies(member, entry, true);
      member.appliedThrough(entry.index());
      appliedTerm = entry.term();
      boolean accepted = machine.applyChange(entry, change);
      coverageCounters.count(accepted ? "changes applied" : "changes refused at apply");
      if (accepted) {
        // Keep track of the applied configuration, because the member needs it after a restart.
        configuration = after(configuration, change);
        invariants.changed(entry.index(), configuration);
        member.kernel().members().membership().members().forEach(cluster::noteUrl);
      }
      invariants.shows(member, member.kernel().published().state());
      return accepted;
    }

    private static Configuration after(Configuration before, ConfigurationChange change) {
      List<Long> voters = new ArrayList<>(before.voters());
      List<Long> learners = new ArrayList<>(before.learners());
      switch (change.kind()) {
        case ADD_VOTER, PROMOTE -> {
          learners.remove(change.member());
          if (!voters.contains(change.member())) {
            voters.add(change.member());
          }
        }
        case ADD_LEARNER -> learners.add(change.member());
        case REMOVE -> {
          voters.remove(change.member());
          learners.remove(change.member());
        }
        case UPDATE -> {}
      }
      return new Configuration(voters, learners);
    }

    @Override
    public void leadership(Leadership leadership) {
      invariants.believes(member, leadership);
      leadsIn = leadership.self() ? leadership.term() : 0;
      ledTerms.add(leadsIn);
      machine.leadership(leadership);
    }

    @Override
    public SnapshotSource sendSnapshot(Bytes resumeFrom) {
      return machine.sendSnapshot(resumeFrom);
    }

    @Override
    public SnapshotSink receiveSnapshot() {
      SnapshotSink sink = machine.receiveSnapshot();
      member.receives();
      return new SnapshotSink() {
        private final long compactRevision = invariants.highestCompactRevision();
        private AppliedPoint point = AppliedPoint.ZERO;

        @Override
        public Bytes resumeFrom() {
          return sink.resumeFrom();
        }

        @Override
        public void accept(Bytes part) {
          sink.accept(part);
        }

        @Override
        public AppliedPoint complete() {
          point = sink.complete();
          return point;
        }

        @Override
        public void install() {
          sink.install();
          invariants.installed(member);
          member.appliedThrough(point.index());
          coverageCounters.count("states installed");
          if (member.kernel().leases().listLeases().stream()
              .anyMatch(lease -> lease.remainingSeconds() > 0)) {
            coverageCounters.count("snapshots installed with a checkpointed lease");
          }
          if (invariants.highestCompactRevision() > compactRevision) {
            coverageCounters.count("compactions during an install");
          }
          configuration = point.configuration();
          invariants.shows(member, member.kernel().published().state());
        }

        @Override
        public void close() {
          sink.close();
        }
      };
    }

    @Override
    public void makeDurable() {
      machine.makeDurable();
    }

    @Override
    public void beginMakingDurable() {
      machine.beginMakingDurable();
    }

    @Override
    public long revision() {
      return machine.revision();
    }

    @Override
    public long durableIndex() {
      return machine.durableIndex();
    }

    @Override
    public boolean appliesBeforeLogged() {
      return machine.appliesBeforeLogged();
    }

    @Override
    public void logged(long index) {
      machine.logged(index);
    }
  }
}
