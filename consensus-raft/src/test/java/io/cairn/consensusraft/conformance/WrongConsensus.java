// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.conformance;

import io.cairn.conformancetests.consensus.Surroundings;
import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.consensus.ConsensusStatus;
import io.cairn.spi.consensus.DropReason;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.consensus.Proposal;
import io.cairn.spi.consensus.StateMachine;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.store.Bytes;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A correct engine that reports wrong results to callers in one way. */
final class WrongConsensus implements Consensus, MetricSource {
  private final Flaw flaw;
  private final long id;
  private final Consensus right;
  private @Nullable StateMachine machine;
  private CompletableFuture<Long> running = CompletableFuture.completedFuture(0L);
  private Leadership led = Leadership.NONE;
  private long followedTerm;

  private WrongConsensus(Flaw flaw, long id, Consensus right) {
    this.id = id;
    this.flaw = flaw;
    this.right = right;
  }

  /** Creates a member and injects the flaw into the relevant component. */
  static Consensus member(Flaw flaw, ConsensusOptions options, Surroundings surroundings) {
    Surroundings wrong =
        new Surroundings(
            new WrongDisk(flaw, surroundings.disk()),
            surroundings.scheduler(),
            surroundings.time(),
            surroundings.rng(),
            surroundings.events(),
            surroundings.exit(),
            surroundings.network());
    return new WrongConsensus(
        flaw, options.memberId(), new RaftFixture().member(bounded(flaw, options), wrong));
  }

  private static ConsensusOptions bounded(Flaw flaw, ConsensusOptions options) {
    return new ConsensusOptions(
        options.clusterId(),
        options.memberId(),
        options.incarnation(),
        options.boot(),
        options.bootstrap(),
        options.heartbeatMillis(),
        options.electionMillis(),
        options.preVote(),
        options.requestTimeoutMillis(),
        flaw == Flaw.C6_TAKES_ANY_SIZE ? Long.MAX_VALUE : options.waitingBytesMax(),
        flaw == Flaw.C6_TAKES_ANY_NUMBER ? Integer.MAX_VALUE : options.waitingProposalsMax(),
        options.snapshotBytesPerSecondMax(),
        false,
        true);
  }

  /** A proposal that is notified of a wrong outcome. */
  record Misled(Flaw flaw, Proposal delegate) implements Proposal {
    @Override
    public Bytes payload() {
      return delegate.payload();
    }

    @Override
    public void dropped(DropReason reason) {
      switch (reason) {
        case TIMED_OUT ->
            delegate.dropped(
                flaw == Flaw.C4_WHAT_TIMED_OUT_IS_CALLED_DROPPED ? DropReason.DROPPED : reason);
        case STOPPED -> {
          if (flaw != Flaw.C12_LEAVES_PROPOSERS_WAITING) {
            delegate.dropped(reason);
          }
        }
        case OVERLOADED, CHANGE_REFUSED, DROPPED, REPLACED, NO_LEADER -> delegate.dropped(reason);
      }
    }
  }

  /** A duplicate proposal of a command. Its outcome is ignored. */
  private record Again(Bytes payload) implements Proposal {
    @Override
    public void dropped(DropReason reason) {
      // No caller waits for it.
    }
  }

  @Override
  public void collect(MetricSink sink) {
    sink.gauge(flaw == Flaw.P9_A_METRIC_HAS_A_HYPHEN ? "wrong-one" : "right_one", "").add(1);
  }

  @Override
  public void start(StateMachine given) {
    machine = given;
    right.start(new WrongMachine(flaw, given));
  }

  @Override
  public void propose(Proposal proposal) {
    if (flaw == Flaw.C5_DOES_NOT_WAIT_FOR_A_LEADER && status().leadership().leader() == 0) {
      proposal.dropped(DropReason.NO_LEADER);
      return;
    }
    StateMachine called = machine;
    if (flaw == Flaw.C9_CALLS_ON_THE_THREAD_OF_A_PROPOSER && called != null) {
      called.leadership(status().leadership());
    }
    right.propose(new Misled(flaw, proposal));
    if (flaw == Flaw.C3_IS_PROPOSED_TWICE) {
      right.propose(new Again(proposal.payload()));
    }
  }

  @Override
  public void proposeChange(ConfigurationChange change, Proposal proposal) {
    right.proposeChange(change, new Misled(flaw, proposal));
  }

  @Override
  public CompletionStage<Long> readIndex() {
    if (flaw == Flaw.C7_JOINS_A_RUNNING_READ) {
      if (running.isDone()) {
        running = right.readIndex().toCompletableFuture();
      }
      return running;
    }
    if (flaw == Flaw.C7_READS_ONLY_ONE_PAGE_AHEAD) {
      long page = status().appliedIndex() + 1000;
      return right.readIndex().thenApply(index -> Math.min(index, page));
    }
    return readsAlone()
        ? CompletableFuture.completedStage(status().appliedIndex())
        : right.readIndex();
  }

  private boolean readsAlone() {
    Configuration members = status().configuration();
    return switch (flaw) {
      case C7_READS_WHAT_IT_HAS -> true;
      case C7_A_LEARNER_READS_ALONE -> members.isLearner(id);
      case C7_A_LEARNER_READS_ALONE_BESIDE_A_SOLE_VOTER ->
          members.isLearner(id) && members.voters().size() == 1;
      case C7_HALF_OF_THE_VOTERS_READ_ALONE ->
          !members.isLearner(id) && members.voters().size() == 2;
      default -> false;
    };
  }

  @Override
  public long tryReadIndex() {
    return flaw == Flaw.C7_READS_AT_ONCE_WITHOUT_ASKING
        ? status().appliedIndex()
        : right.tryReadIndex();
  }

  @Override
  public CompletionStage<Void> transferLeadership(long member) {
    return right.transferLeadership(member);
  }

  @Override
  public ConsensusStatus status() {
    ConsensusStatus status = right.status();
    if (status.leadership().self()) {
      led = status.leadership();
    }
    if (flaw == Flaw.C17_SHOWS_COMMITS_LATE) {
      return new ConsensusStatus(
          status.leadership(),
          Math.max(0, status.committedIndex() - 1),
          status.appliedIndex(),
          status.configuration());
    }
    return flaw == Flaw.C16_STILL_CLAIMS_ITS_TERM && led.self()
        ? new ConsensusStatus(
            led, status.committedIndex(), status.appliedIndex(), status.configuration())
        : status;
  }

  @Override
  public long vouchedTerm() {
    Leadership known = right.status().leadership();
    if (known.leader() != 0) {
      followedTerm = known.term();
    }
    return flaw == Flaw.C17_VOUCHES_UNTIL_IT_HEARS_OF_A_LEADER ? followedTerm : right.vouchedTerm();
  }

  @Override
  public long acknowledgedIndex(long member) {
    return right.acknowledgedIndex(member);
  }

  @Override
  public void stop() {
    if (flaw != Flaw.C12_GOES_ON_AFTER_STOP) {
      right.stop();
    }
  }
}
